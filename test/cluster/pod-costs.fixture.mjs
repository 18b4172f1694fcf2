/** Prints what each pod of a Deployment costs a test cluster. Run with `--expose-gc`, in a process of its own. */
import { setImmediate } from 'node:timers/promises';
import { GCProfiler, getHeapSpaceStatistics } from 'node:v8';
import { forgetWrites } from '@orrery/api';
import { Deployment } from '@orrery/api/objects';
import { startCluster } from '@orrery/testing';

const pods = 1_000;

/** Without V8's code and trusted spaces, which hold compiled code and bytecode: those do not grow with the pods. */
async function retainedBytes() {
  // The notes of recent writes are bounded, but their order decides how many slabs of Node's buffer pool they hold.
  forgetWrites();
  // Buffers are freed in the turn after a collection, and WeakRefs cleared in the turn after their last use.
  for (let round = 0; round < 3; round++) {
    await setImmediate();
    globalThis.gc();
  }
  return getHeapSpaceStatistics()
    .filter((space) => !/code|trusted/.test(space.space_name))
    .reduce((sum, space) => sum + space.space_used_size, process.memoryUsage().arrayBuffers);
}

function requests() {
  const counts = cluster.metrics('apiserver-1').matchAll(/^apiserver_request_total\{.* (\d+)$/gm);
  return [...counts].reduce((sum, [, count]) => sum + Number(count), 0);
}

const cluster = await startCluster({ nodes: 100, seed: 1 });
const before = await retainedBytes();
const requestsBefore = requests();
let parsedBytes = 0;
const { parse } = JSON;
JSON.parse = (text, reviver) => {
  parsedBytes += String(text).length;
  return parse(text, reviver);
};
const collections = new GCProfiler();
const heapBefore = process.memoryUsage().heapUsed;
collections.start();

const [key, labels] = [{ namespace: 'default', name: 'web' }, { app: 'web' }];
const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'nginx' }] } };
await cluster.api.create(Deployment, {
  metadata: key,
  spec: { replicas: pods, selector: { matchLabels: labels }, template },
});
await cluster.waitFor(Deployment, key, (deployment) => deployment?.status.readyReplicas === pods);

const freed = collections
  .stop()
  .statistics.map(
    ({ beforeGC, afterGC }) => beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize,
  );
const allocatedBytes = freed.reduce((sum, bytes) => sum + bytes, process.memoryUsage().heapUsed - heapBefore);
JSON.parse = parse;
const retained = (await retainedBytes()) - before;
const totals = { parsedBytes, allocatedBytes, requests: requests() - requestsBefore, retainedBytes: retained };
process.stdout.write(JSON.stringify(totals, (_, value) => (typeof value === 'number' ? value / pods : value)));
await cluster.close();
