import { type CheckId, type Finding, subjects } from './types.ts';

/** A check, if its finding passes the test. */
type Match = readonly [CheckId, ((finding: Finding) => boolean)?];

/** For the words of Kubernetes in the evidence, never for ours. */
const quotes =
  (words: RegExp) =>
  ({ evidence = [] }: Finding) =>
    evidence.some((line) => words.test(line));

const concerns =
  (...names: readonly string[]) =>
  (finding: Finding) =>
    names.some((name) => finding[subjects]?.some((one) => `.${one}`.endsWith(`.${name}`)));

/** The API server's refusal of a kind whose add-on is missing. Subgroups count. */
const unserved = (...groups: readonly string[]): Match => ['XV-102', concerns(...groups)];

const idleKeda: Match = ['XV-210', concerns('keda.triggers')];

/** Each cause has the fix, and the others are its symptoms. */
const causes: readonly (readonly [cause: Match, ...symptoms: Match[]])[] = [
  [['XV-107'], ['XV-102', quotes(/failed calling webhook/)]],
  [
    ['XV-301', concerns('emptyClaims')],
    ['XV-903', concerns('emptyClaims')],
  ],
  [['XV-307'], ['XV-102', quotes(/can be resized/)]],
  [['XV-309'], ['XV-104', quotes(/storage|persistentvolumeclaims/)]],
  [['XV-541'], ['XV-103', quotes(/^(?!.*containers? ("[^"]+", )*"xerv").*"(istio|linkerd)-init"/)]],
  [['XV-802'], ['XV-104', quotes(/Pod\//)]],
  [['XV-803'], ['XV-102', quotes(/(?:usage|ratio) per (?:Container|Pod)/)]],
  [['XV-902'], ['XV-102', quotes(/Apply failed with \d+ conflict/)]],
  [['XV-405'], unserved('keda.sh')],
  [['XV-415'], unserved('autoscaling.k8s.io')],
  [['XV-501'], unserved('istio.io')],
  [['XV-520'], unserved('linkerd.io')],
  [['XV-523'], unserved('smi-spec.io', 'gateway.networking.k8s.io')],
  [['XV-601'], unserved('monitoring.coreos.com')],
  [['XV-704'], unserved('gateway.networking.k8s.io')],
  [
    ['XV-719', concerns('Ingress')],
    ['XV-703', concerns('ingress.tls')],
  ],
  [idleKeda, ['XV-605'], ['XV-606'], ['XV-607']],
];

/**
 * The findings for people: one for each cause. A warning never hides a failure, so whatever stops a
 * change is still among them.
 */
export function byCause(findings: readonly Finding[]): readonly Finding[] {
  const isExplained = (finding: Finding) =>
    causes.some(
      ([cause, ...symptoms]) =>
        symptoms.some((symptom) => matches(finding, symptom)) &&
        findings.some(
          (one) => matches(one, cause) && (one.status === 'fail' || finding.status === 'warn'),
        ),
    );
  return findings.filter((finding) => !isExplained(finding));
}

function matches(finding: Finding, [id, test]: Match): boolean {
  const { check, status } = finding;
  if (check !== id || (status !== 'fail' && status !== 'warn')) return false;
  return test?.(finding) ?? true;
}

/** Whether it names a limit of XERV itself. An install's review has one note on those limits instead. */
export const isLimit = ({ check, remedies = [] }: Finding): boolean =>
  ['XV-607', 'XV-613', 'XV-705'].includes(check) || (check === 'XV-210' && remedies.length === 0);
