// Plays the controllers of the playground's add-ons: main.mjs DIRECTORY. It is a process of its own,
// so that it can join a control plane that already runs.

import { createClient } from '../api.mjs';
import { readKubeconfig } from '../kubeconfig.mjs';
import { isAlive } from '../processes.mjs';
import { LAYOUT } from '../roles.mjs';
import { readState } from '../state.mjs';
import { playIngressController } from './ingress.mjs';
import { serveInjector } from './istio.mjs';
import { playKeda } from './keda.mjs';
import { serveMetrics } from './metrics.mjs';

const [directory = ''] = process.argv.slice(2);

// An older checkout stops a playground without knowing of this process.
const apiServer = (await readState(directory))?.pids['kube-apiserver'];
setInterval(() => {
  if (!apiServer || !isAlive(apiServer)) process.exit();
}, 1000);

const client = createClient(await readKubeconfig(LAYOUT.kubeconfig(directory, 'admin')));
// `ensureAddOns` waits for the metrics, so the injector must come first.
await serveInjector(client, directory);
await serveMetrics(client, directory);
// A fault affects one object or one request; the others continue.
process.on('uncaughtException', (error) => console.error(error));
playKeda(client);
playIngressController(client);
