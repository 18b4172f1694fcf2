/** Lets a cluster of the bundled product run a Deployment, and prints V8's code cache as it is then. */
import { productCode, productPackage } from './load-product.ts';

const { startCluster } = productPackage('@orrery/testing') as typeof import('@orrery/testing');
const { Deployment } = productPackage('@orrery/api') as typeof import('@orrery/api');

const cluster = await startCluster({ storage: 'orrery' });
const key = { namespace: 'default', name: 'warm' };
const labels = { app: 'warm' };
const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'hello:1' }] } };
await cluster.api.create(Deployment, { metadata: key, spec: { selector: { matchLabels: labels }, template } });
await cluster.waitFor(Deployment, key, (deployment) => deployment?.status.readyReplicas === 1);
await cluster.close();
process.stdout.write(productCode() ?? '');
