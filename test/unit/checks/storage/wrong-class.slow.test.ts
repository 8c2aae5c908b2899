// @module-tag slow
import { expect, test } from 'vitest';
import { openLab, raft } from '../../../support/memory/lab.ts';

const typo = '--persistence --persistence-class standrad';
const rolling = `upgrade ${typo} --set updateStrategy.type=RollingUpdate`;

test.each([
  { what: 'a first install', history: [], line: `install ${typo}`, code: 0 },
  { what: 'a ready pod that stops', line: `upgrade ${typo}`, code: 3 },
  { what: 'a skipped check', line: `upgrade ${typo} --skip-check XV-301=static`, code: 0 },
  { what: 'a pod that is not ready', ready: 0, line: `upgrade ${typo}`, code: 0 },
  {
    what: 'another backend',
    line: 'upgrade --backend raft --replicas 3 --storage-class standrad',
    code: 3,
  },
  {
    what: 'a pod that stays until the next is ready',
    line: `${rolling},persistence.accessMode=ReadWriteMany`,
    code: 0,
  },
])(
  'a missing class, unlisted volumes and $what: exit code $code',
  async ({ history = ['install'], ready, line, code }) => {
    const { api, run } = await openLab(...history);
    if (ready === 0) api.patch('Deployment', 'xerv', { status: { readyReplicas: 0 } });
    api.refuse(/persistentvolumes\b/);
    const result = await run(`${line} --dry-run`);
    expect(result.code, result.text).toBe(code);
    if (code === 3) expect(result.text).toMatch(/stops a ready pod.*--skip-check XV-301/s);
  },
);

test.each([
  {
    what: 'one empty PVC',
    install: 'install --persistence --persistence-class',
    bound: 0,
    deletes: ['pvc xerv-data'],
  },
  {
    what: 'Raft without a volume',
    install: `${raft} --storage-class`,
    bound: 0,
    deletes: ['statefulset xerv --ignore-not-found', 'pvc data-xerv-0 data-xerv-1 data-xerv-2'],
  },
  {
    what: 'Raft with some volumes',
    install: `${raft} --storage-class`,
    bound: 2,
    deletes: ['pvc data-xerv-2', 'statefulset xerv --cascade=orphan'],
  },
])(
  'the corrected command deletes only what holds no data: $what',
  async ({ install, bound, deletes }) => {
    const { api, run } = await openLab(`${install} standrad --skip-check XV-301=later`);
    for (const name of api.names('PersistentVolumeClaim').slice(bound))
      api.patch('PersistentVolumeClaim', name, {
        spec: { volumeName: '' },
        status: { phase: 'Pending' },
      });
    const { text } = await run(`${install} standard --yes`);
    expect(text.match(/(?<=-n xerv delete ).*/g)).toEqual(deletes);
    expect(text.includes('Leave it at standrad')).toBe(bound > 0);
  },
);
