/** Lets a cluster of the bundled product run a Deployment, and prints V8's code cache as it is then. */
import { loadProduct } from './load-product.ts';

const { packages, script } = loadProduct();
const { startCluster } = packages['@orrery/testing'] as typeof import('@orrery/testing');
const { Deployment } = packages['@orrery/api'] as typeof import('@orrery/api');

const cluster = await startCluster({ storage: 'orrery' });
const key = { namespace: 'default', name: 'warm' };
const labels = { app: 'warm' };
const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'hello:1' }] } };
await cluster.api.create(Deployment, { metadata: key, spec: { selector: { matchLabels: labels }, template } });
await cluster.waitFor(Deployment, key, (deployment) => deployment?.status.readyReplicas === 1);
await cluster.close();
process.stdout.write(script.createCachedData());
