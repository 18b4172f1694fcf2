/** @needs chromium */
import { afterEach, it } from '@jest/globals';
import { ClusterTrustBundle } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import { useBrowser } from './browser.ts';
import { configMap, deployment, expectRows } from './objects-fixture.ts';

const browser = useBrowser();
let cluster: TestCluster;
const open = async (path: string) => browser.open((await cluster.dashboard({ path })).url);
afterEach(() => cluster.close());

it('lists and follows ClusterTrustBundles on 1.37, which stores them in another API version', async () => {
  cluster = await startCluster({ version: '1.37' });
  const spec = { trustBundle: cluster.certificates.authority.certificate };
  const create = (name: string) => cluster.settle(cluster.api.create(ClusterTrustBundle, { metadata: { name }, spec }));
  await create('roots-a');
  const page = await open('/objects/clustertrustbundles.certificates.k8s.io?q=roots-');
  await expectRows(page, ['roots-a']);
  await create('roots-b');
  await expectRows(page, ['roots-a', 'roots-b']);
  await page.close();
});

it('lists pods and searches across kinds on 1.33, which serves fewer kinds', async () => {
  cluster = await startCluster({ version: '1.33' });
  await cluster.apply([deployment('web', 1), configMap('web-config')]);
  await cluster.time.advance('10s');
  const page = await open('/objects');
  await expectRows(page, ['web-']);
  await page.goto(new URL('/objects?q=web', page.url()).href);
  await page.getByRole('link', { name: 'web-config' }).waitFor();
  await page.close();
});
