/** Rolls out pods in a test cluster, lets time pass, and prints what that took. Arguments: nodes, pods, duration. Needs `--expose-gc`. */
import { setImmediate } from 'node:timers/promises';
import { Deployment, Node, Pod } from '@orrery/api/objects';
import { createInformers } from '@orrery/client';
import { startCluster } from '@orrery/testing';
import { exampleDeployment } from '../cluster/example-objects.ts';

export interface ClusterCost {
  readonly startSeconds: number;
  readonly rolloutSeconds: number;
  /** After the time has passed. */
  readonly readyNodes: number;
  readonly readyPods: number;
  /** Heap and buffers that the pods have added, after a garbage collection. */
  readonly podBytes: number;
  readonly peakResidentBytes: number;
}

const [nodes = 0, pods = 0] = process.argv.slice(2).map(Number);
const time = process.argv[4] ?? '0s';
const replicas = 1_000;

async function retainedBytes(): Promise<number> {
  for (let round = 0; round < 2; round++) {
    await setImmediate();
    globalThis.gc?.();
  }
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

function readyCount(objects: readonly (Node | Pod)[]): number {
  return objects.filter(({ status }) =>
    status.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True'),
  ).length;
}

const secondsSince = (start: number): number => (performance.now() - start) / 1000;
const begun = performance.now();
const cluster = await startCluster({ nodes });
const startSeconds = secondsSince(begun);
// The copies of `cluster.informer` would count as the cluster's memory.
const informers = createInformers({ ...(await cluster.connect('bench')), sharesObjects: true });
const [nodeCache, podCache] = [informers.for(Node), informers.for(Pod)];
await cluster.settle(informers.start());
const before = await retainedBytes();

const rolloutBegun = performance.now();
for (let created = 0; created < pods; created += replicas) {
  const key = { namespace: 'default', name: `web-${created / replicas}` };
  await cluster.api.create(Deployment, exampleDeployment(key.name, replicas));
  await cluster.waitFor(Deployment, key, (deployment) => deployment?.status.readyReplicas === replicas);
}
const rolloutSeconds = secondsSince(rolloutBegun);

await cluster.time.advance(time);
const cost: ClusterCost = {
  startSeconds,
  rolloutSeconds,
  readyNodes: readyCount(nodeCache.lister.list()),
  readyPods: readyCount(podCache.lister.list()),
  podBytes: (await retainedBytes()) - before,
  peakResidentBytes: process.resourceUsage().maxRSS * 1024,
};
process.stdout.write(JSON.stringify(cost), () => process.exit(0));
