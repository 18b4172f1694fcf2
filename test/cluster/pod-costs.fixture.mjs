/** Prints what each pod of a Deployment costs a test cluster. Run with `--expose-gc`, in a process of its own. */
import { setImmediate } from 'node:timers/promises';
import { promiseHooks } from 'node:v8';
import { Deployment } from '@orrery/api/objects';
import { startCluster } from '@orrery/testing';

const pods = 1_000;

/** Buffers are freed in the turn after a collection, and WeakRefs cleared in the turn after their last use. */
async function retainedBytes() {
  for (let round = 0; round < 3; round++) {
    await setImmediate();
    globalThis.gc();
  }
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

const cluster = await startCluster({ nodes: 100, seed: 1 });
const before = await retainedBytes();
let [parsedBytes, promises] = [0, 0];
const { parse } = JSON;
JSON.parse = (text, reviver) => {
  parsedBytes += String(text).length;
  return parse(text, reviver);
};
const stopCounting = promiseHooks.onInit(() => promises++);

const [key, labels] = [{ namespace: 'default', name: 'web' }, { app: 'web' }];
const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'nginx' }] } };
await cluster.api.create(Deployment, {
  metadata: key,
  spec: { replicas: pods, selector: { matchLabels: labels }, template },
});
await cluster.waitFor(Deployment, key, (deployment) => deployment?.status.readyReplicas === pods);

stopCounting();
JSON.parse = parse;
const retained = (await retainedBytes()) - before;
process.stdout.write(
  JSON.stringify({ parsedBytes: parsedBytes / pods, promises: promises / pods, retainedBytes: retained / pods }),
);
await cluster.close();
