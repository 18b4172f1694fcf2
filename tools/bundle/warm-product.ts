/** Lets a cluster of the bundled product run a Deployment, and keeps V8's code cache as it is then. */
import { keepCodeCache, loadEntry, loadWithOwnNest } from './load-product.cjs';
import { productBundle } from './product-folder.ts';

loadWithOwnNest(productBundle);
const { startCluster } = loadEntry(productBundle, '@orrery/testing') as typeof import('@orrery/testing');
const { Deployment } = loadEntry(productBundle, '@orrery/api') as typeof import('@orrery/api');

const cluster = await startCluster({ storage: 'orrery' });
const key = { namespace: 'default', name: 'warm' };
const labels = { app: 'warm' };
const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'hello:1' }] } };
await cluster.api.create(Deployment, { metadata: key, spec: { selector: { matchLabels: labels }, template } });
await cluster.waitFor(Deployment, key, (deployment) => deployment?.status.readyReplicas === 1);
await cluster.close();
keepCodeCache(productBundle);
