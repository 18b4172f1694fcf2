/** Starts a test cluster with as many nodes as the argument says, runs a pod on the last, and prints what that took. Needs `--expose-gc`. */
import { Pod } from '@orrery/api/objects';
import { startCluster } from '@orrery/testing';

export interface NodesCost {
  readonly seconds: number;
  readonly residentBytes: number;
}

const nodes = Number(process.argv[2]);
const begun = performance.now();
const cluster = await startCluster({ nodes });
const key = { namespace: 'default', name: 'last' };
const spec = { nodeName: `node-${nodes}`, containers: [{ name: 'web', image: 'hello:1' }] };
await cluster.api.create(Pod, { metadata: key, spec });
await cluster.waitFor(Pod, key, (pod) => pod?.status.phase === 'Running');
const seconds = (performance.now() - begun) / 1000;
globalThis.gc?.();
const cost: NodesCost = { seconds, residentBytes: process.memoryUsage.rss() };
process.stdout.write(JSON.stringify(cost), () => process.exit(0));
