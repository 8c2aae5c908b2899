// biome-ignore-all lint/suspicious/noTemplateCurlyInString: placeholders of shells, not of JavaScript

import { describe, expect, it } from 'vitest';
import { chain, cmd } from '../../../src/shell/command.ts';
import { parseValuesFile } from '../../../src/values/file/values-file.ts';
import { onWindows, pretendWindows } from '../../support/platform.ts';
import { printed } from '../../support/printed.ts';
import { runCommand } from '../../support/run-command.ts';

const read = (
  text: string,
  bundled = true,
  environment: Record<string, string> = {},
  hasEnvsubst = true,
) => {
  const parsed = parseValuesFile(text, 'mine.yaml', bundled, {
    file: 'mine.yaml',
    through: (line) => chain(line, '|', cmd`create-xerv-deploy install -f -`),
    environment,
    hasEnvsubst,
  });
  return parsed.ok
    ? {
        values: parsed.document.toTree(),
        text: parsed.document.toString(),
        notices: parsed.warnings.map(({ message }) => message),
      }
    : { problems: printed(parsed.problems) };
};

describe('a values file', () => {
  it.each([
    'USER-SUPPLIED VALUES:\n',
    'COMPUTED VALUES: \r\n',
    'WARNING: Kubernetes configuration file is group-readable. Location: /home/me/x\nUSER-SUPPLIED VALUES:\n',
    '$ helm get values xerv -n flows\nUSER-SUPPLIED VALUES:\n',
  ])('is read without the heading of helm get values: %j', (heading) => {
    const { values, text, notices } = read(`${heading}replicaCount: 3\n`);
    expect(values).toEqual({ replicaCount: 3 });
    expect(text).not.toMatch(/VALUES/);
    expect(notices).toEqual(['The heading of helm get values in mine.yaml is left out.']);
  });

  it('is read without a Markdown code fence, and reported if it is empty', () => {
    expect(read('```yaml\nreplicaCount: 3\n```\n').values).toEqual({ replicaCount: 3 });
    expect(read('\n').notices).toEqual(['mine.yaml is empty.']);
  });

  const parent = `global: {region: eu}
postgresql: {enabled: true}
xerv:
  # odd for raft
  replicaCount: 3
  podLabels: {db: main}
`;

  it('of a parent chart keeps the global registry', () => {
    const { values } = read(parent.replace('region: eu', 'imageRegistry: m.example'));
    expect(values).toMatchObject({ replicaCount: 3, global: { imageRegistry: 'm.example' } });
  });

  it('of a parent chart yields the values under xerv:, with their comments', () => {
    const { values, text, notices } = read(parent);
    expect(values).toEqual({ replicaCount: 3, podLabels: { db: 'main' } });
    expect(text).toBe('# odd for raft\nreplicaCount: 3\npodLabels: {db: main}\n');
    expect(notices).toEqual([
      'mine.yaml has the values of a parent chart: only those under xerv: are used.',
    ]);
  });

  it('of a parent chart may share values with the other charts', () => {
    const { values, text } = read('base: &base {cpu: 1}\nxerv:\n  resources: {limits: *base}\n');
    expect(values).toEqual({ resources: { limits: { cpu: 1 } } });
    expect(text).not.toContain('*base');
  });

  it('is used unchanged for another chart', () => {
    expect(read(parent, false).values).toHaveProperty('xerv');
    expect(read('image: {tag: "${TAG}"}\n', false).values).toHaveProperty('image');
  });

  it('that sops has encrypted is named', () => {
    const { problems } = read(
      'replicaCount: ENC[AES256_GCM,data:MQ==,type:int]\nsops:\n  mac: ENC[AES256_GCM,data:x]\n',
    );
    expect(problems).toEqual([
      {
        message: 'mine.yaml is encrypted with sops.',
        next: 'To use it: sops -d mine.yaml | create-xerv-deploy install -f -',
        where: 'mine.yaml',
      },
    ]);
  });
});

describe('a file that is not a values file yet', () => {
  const helmGet = 'helm get values shop -n flows';
  const object = (kind: string, rest = '') => `apiVersion: v1\nkind: ${kind}\n${rest}`;
  const managed = `metadata:
  annotations: {meta.helm.sh/release-name: shop, meta.helm.sh/release-namespace: flows}
`;

  it.each([
    ['${TAG}', 'envsubst'],
    ['__TAG__', 'sed'],
  ])('with %s names %s on Windows only in Git Bash', (placeholder, tool) => {
    pretendWindows();
    const next = (env = {}) =>
      read(`image:\n  tag: ${placeholder}\n`, true, env).problems?.[0]?.next;
    expect(next()).toBe('Replace each placeholder with its value, and run this again.');
    expect(next({ MSYSTEM: 'MINGW64' })).toContain(`${tool} `);
  });

  // PowerShell gets no line with envsubst or sed.
  it.skipIf(onWindows).each([
    ['image:\n  tag: ${TAG}\n', /holds \$\{TAG\}/, "TAG=VALUE envsubst '${TAG}' < mine.yaml"],
    ['replicaCount: ${N}\nimage: {tag: "${KNOWN}"}\n', /N/, "N=VALUE envsubst '${N} ${KNOWN}' <"],
    ['resources: {limits: {cpu: ${CPU}}}\n', /holds \$\{CPU\}/, "CPU=VALUE envsubst '${CPU}' <"],
    ['image:\n  tag: {{ tag }}\n', /holds \{\{ tag \}\}/, "sed -e 's|{{ tag }}|VALUE|g' mine.yaml"],
    [
      'image:\n  tag: "{{ .Values.tag }}"\n',
      /template/,
      "sed -e 's|{{ \\.Values\\.tag }}|VALUE|g'",
    ],
    ['image:\n  tag: "__TAG__"\n', /holds __TAG__/, "sed -e 's|__TAG__|VALUE|g' mine.yaml"],
    ['replicaCount: 1\nxerv: {replicaCount: 3}\n', /parent chart/, 'yq .xerv mine.yaml'],
    [`NAME: shop\nLAST DEPLOYED: Mon\nNAMESPACE: flows\nSTATUS: deployed\n`, /release/, helmGet],
    [`---\n${object('Service', managed)}---\n${object('Pod')}`, /\(Service, Pod\), not/, helmGet],
    [`${object('List')}items:\n- {apiVersion: v1, kind: Pod}\n`, /\(Pod\)/, undefined],
    [
      object('HelmRelease', 'spec: {values: {replicaCount: 3}}\n'),
      /\(HelmRelease\), not values/,
      "kubectl patch --local -f mine.yaml --type merge -p '{}' -o 'jsonpath={.spec.values}'",
    ],
    [
      object('HelmRelease', 'spec: {values: {replicaCount: 3}, valuesFrom: [{name: a}]}\n'),
      /lacks the values of spec.valuesFrom/,
      'kubectl patch',
    ],
    // An empty pipe would install the defaults.
    [
      object('Application', 'spec: {source: {helm: {valueFiles: [a]}}}\n'),
      /Application/,
      undefined,
    ],
    ['releases:\n  - name: xerv\n    chart: xerv/xerv\n', /is a helmfile/, undefined],
    ['$ANSIBLE_VAULT;1.1;AES256\n6162\n', /Ansible/, 'ansible-vault view mine.yaml'],
    [
      'dispatch: {redis: {url: "ref+vault://a/b#/c"}}\n',
      /vals at dispatch/,
      'vals eval -f mine.yaml',
    ],
    ['dispatch: {redis: {url: "<path:a/b#c>"}}\n', /argocd-vault-plugin/, undefined],
    ['image:\n  tag: ${TAG:=0.1.0}\n', /Flux at image.tag/, 'flux envsubst < mine.yaml'],
    ['apiVersion: v2\nname: xerv\nversion: 0.1.0\n', /describes a chart/, undefined],
  ])('is named, with the line that makes it usable: %j', (text, message, line) => {
    const { problems = [] } = read(text, true, { KNOWN: '1' });
    expect(problems).toHaveLength(1);
    expect(problems[0]?.message).toMatch(message);
    if (line === undefined) expect(problems[0]?.next).not.toContain('|');
    else expect(problems[0]?.next).toContain(`To use it: ${line}`);
  });

  // It runs sh and sed.
  it.skipIf(onWindows).each([
    ["image:\n  tag: {{ env['TAG'] | default('a|b') }} # [x]\n", 'image:\n  tag: VALUE # [x]\n'],
    ['a: ${TAG}\nb: $TAG\nc: $TAG_2\n', 'a: VALUE\nb: VALUE\nc: VALUE\n'],
  ])('is filled in by the printed line, without envsubst: %j', async (text, filled) => {
    const next = read(text, true, {}, false).problems?.[0]?.next ?? '';
    const line = /To use it: (.*) \|/.exec(next)?.[1] ?? '';
    const { stdout } = await runCommand('sh', ['-c', line.replace(/mine\.yaml$/, '')], {
      input: text,
    });
    expect(stdout).toBe(filled);
  });

  it('is reported along with its other errors', () => {
    const { problems } = read('{{- if .x }}\nreplicaCount: {{ n }}\n{{- end }}\na: b: c\n');
    expect(problems?.map(({ message }) => message)).toEqual([
      expect.stringContaining('template'),
      expect.stringContaining('second key'),
    ]);
  });

  it('may hold texts that other programs fill in', () => {
    const text = `podAnnotations: {vault: '{{ with secret "x" }}{{ .Data }}{{ end }}'}
extraObjects: ['{{ .Release.Name }}']
extraContainers: [{name: a, args: ['echo \${HOME}']}]
monitoring: {alerts: {labels: {pod: '{{ $labels.pod }}'}}}
keda: {triggers: {natsJetstream: {account: $G}}}
`;
    expect(read(text).values).toHaveProperty('podAnnotations');
  });
});

describe('a web page', () => {
  it.each([
    '\n\n<!doctype html>\n<title>Sign in: Git</title>\n',
    '<html>\r\n<head><title>404 Not Found</title></head>\r\n</html>\r\n',
    '<?xml version="1.0"?>\n<!-- A proxy -->\n<HTML lang="de"><p>{{ user }}</p></HTML>',
    '<a href="/login">Found</a>.\n',
  ])('is named, for every chart: %j', (text) => {
    for (const bundled of [true, false])
      expect(read(text, bundled).problems).toMatchObject([
        { message: 'mine.yaml is a web page, not values.', next: expect.stringContaining('Raw') },
      ]);
  });

  it.each(['podAnnotations:\n  page: |\n    <html>\n', '<<: {podAnnotations: {page: <html>}}\n'])(
    'may be a value: %j',
    (text) => expect(read(text).problems).toBeUndefined(),
  );
});

describe('errors of syntax', () => {
  const mistakes = (count: number) =>
    Array.from({ length: count }, (_, index) => `key${index}: @\n`).join('');

  it.each([
    { file: 'ten', text: mistakes(10), length: 10, last: /must be quoted/ },
    { file: 'eleven', text: mistakes(11), length: 11, last: /has 1 more error of/ },
    {
      file: 'several documents',
      text: `---\n${mistakes(8)}`.repeat(3),
      length: 11,
      last: /^mine.yaml has 14 more errors of syntax.$/,
    },
    {
      file: 'a template',
      text: `resources: {limits: {cpu: \${CPU}}}\n${mistakes(30)}`,
      length: 12,
      last: /has 20 more errors/,
    },
  ])('are counted after the tenth: $file', ({ text, length, last }) => {
    const { problems = [] } = read(text);
    expect(problems).toHaveLength(length);
    expect(problems.at(-1)?.message).toMatch(last);
  });
});
