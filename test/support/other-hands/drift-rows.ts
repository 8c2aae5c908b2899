import { editPort, scale, setEnv } from './hands.ts';
import { untilSettled } from './observe.ts';
import { type Row, warns } from './row.ts';

const keep = { chooses: /--manual-changes keep/ };
const undo = { chooses: /--manual-changes overwrite/ };

/** Manual changes that XERV survives, and that the next upgrade would meet. */
export const driftRows: readonly Row[] = [
  {
    name: 'a variable is changed, and then undone',
    release: 'two',
    change: (stage) => setEnv(stage, 'RUST_LOG=trace'),
    status: warns(/XV-907.*RUST_LOG/s, undo),
  },
  {
    name: 'the memory limit is raised, and then kept',
    release: 'one',
    user: 'editor',
    change: async (stage) => {
      await stage.kubectl('set', 'resources', 'deployment/xerv', '--limits=memory=3Gi');
      await untilSettled(stage);
    },
    status: warns(/XV-907.*3Gi/s, keep),
  },
  {
    name: 'a replica is added, and then kept',
    release: 'two',
    change: (stage) => scale(stage, 'deployment/xerv', 3),
    status: warns(/XV-907.*replicas/s, keep),
    isInGate: true,
  },
  {
    name: 'a member is removed, which leaves the majority',
    release: 'Raft',
    change: (stage) => scale(stage, 'statefulset/xerv', 2),
    status: warns(/XV-907.*replicas/s, undo),
  },
  {
    name: 'the port of the Service is changed, and then undone',
    release: 'two',
    change: (stage) => editPort(stage, 'port', 81),
    status: warns(/XV-907.*81/s),
  },
];
