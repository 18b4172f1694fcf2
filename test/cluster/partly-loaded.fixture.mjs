/** Prints the histories of two starts from one seed. It needs a process of its own, in which no service has been loaded. */
import { startCluster } from '@orrery/testing';

async function historyOfStart(options) {
  const cluster = await startCluster({ seed: 7, nodes: 3, ...options });
  const history = await cluster.history();
  await cluster.close();
  return history;
}

await historyOfStart({ services: ['storage', 'apiserver', 'controller-manager'] });
process.stdout.write(JSON.stringify({ partlyLoaded: await historyOfStart(), loaded: await historyOfStart() }));
