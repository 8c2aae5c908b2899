import { describeRemedy } from '../checks/describe-remedy.ts';
import { type Finding, type Status, statuses } from '../checks/types.ts';
import { printCommands } from '../shell/print.ts';

/**
 * Findings as a JUnit report for CI systems: a suite for each category, a case for each finding. An
 * unknown result counts as an error, or as skipped if it lacks a permission. A warning appears in the
 * output of its case.
 */
export function formatJunit(
  findings: readonly Finding[],
  target: { readonly context: string; readonly namespace: string; readonly release: string },
): string {
  const name = `create-xerv-deploy check: ${target.release} in ${target.namespace} on ${target.context}`;
  const categories = [...new Set(findings.map(({ category }) => category))];
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="${toXml(name)}" ${counts(findings)}>`,
    ...categories.flatMap((category) => {
      const own = findings.filter((finding) => finding.category === category);
      return [
        `  <testsuite name="${toXml(category)}" ${counts(own)}>`,
        ...own.flatMap(formatCase),
        '  </testsuite>',
      ];
    }),
    '</testsuites>',
    '',
  ].join('\n');
}

const statusOf = (finding: Finding): Status => (finding.lacksPermission ? 'skip' : finding.status);

function counts(findings: readonly Finding[]): string {
  const count = Object.fromEntries(
    statuses.map((status) => [status, findings.filter((one) => statusOf(one) === status).length]),
  );
  return `tests="${findings.length}" failures="${count.fail}" errors="${count.unknown}" skipped="${count.skip}"`;
}

function formatCase(finding: Finding): string[] {
  const status = statusOf(finding);
  const { check, title, category, message, evidence = [], remedies = [] } = finding;
  const details = [...evidence, ...remedies.flatMap((one) => describeRemedy(one))].join('\n');
  const open = `    <testcase classname="${toXml(category)}" name="${toXml(`${check} ${title}`)}"`;
  const element = { fail: 'failure', unknown: 'error', skip: 'skipped' }[status as string];
  if (element)
    return [
      `${open}>`,
      `      <${element} message="${toXml(finding.skippedBecause ?? message)}">${toXml(details)}</${element}>`,
      '    </testcase>',
    ];
  if (status === 'pass') return [`${open}/>`];
  return [
    `${open}>`,
    `      <system-out>${toXml(`Warning: ${message}\n${details}`)}</system-out>`,
    '    </testcase>',
  ];
}

/** Text for XML 1.0, which has no place for most control characters. */
function toXml(text: string): string {
  return printCommands(text)
    .replace(/[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, '')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;')
    .replaceAll('\n', '&#10;');
}
