/** @needs chromium */
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { ConfigMap, RoleBinding } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import { checkScreen, press, useBrowser } from './browser.ts';
import { configMap, deployment, expectRows, lastRevision, planet, planets } from './objects-fixture.ts';

const browser = useBrowser();
let cluster: TestCluster;
const open = async (path: string, user?: string) => browser.open((await cluster.dashboard({ path, user })).url);
const namespace = (name: string) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
let beforePlanets: number;

beforeEach(async () => {
  cluster = await startCluster();
  beforePlanets = await lastRevision(cluster);
  await cluster.apply([planets, ...['shop', 'many', 'past'].map(namespace)]);
});
afterEach(() => cluster.close());

it("lists pods with upstream's columns, and searches, filters and sorts them in the address", async () => {
  await cluster.simulate({ match: { image: 'worker:1' }, ready: false });
  await cluster.apply([deployment('web', 3), deployment('worker', 1), deployment('cart', 2, 'shop')]);
  await cluster.time.advance('30s');
  const page = await open('/objects');
  await expectRows(page, ['web-', 'web-', 'web-', 'worker-', 'cart-', 'cart-']);
  expect(await page.getByRole('columnheader').allTextContents()).toEqual([
    'Name',
    'Namespace',
    'Ready',
    'Status',
    'Restarts',
    'Age',
  ]);
  await checkScreen(page, 'objects-list');

  await page.getByRole('button', { name: '1 In progress' }).click();
  await expectRows(page, ['worker-']);
  await page.getByLabel('Search this list').fill('app=cart');
  await page.getByRole('button', { name: 'Clear the filters' }).click();
  await page.getByLabel('Namespace', { exact: true }).selectOption('default');
  await page.getByRole('button', { name: 'Ready' }).click();
  await expectRows(page, ['worker-', 'web-', 'web-', 'web-']);
  await page.waitForURL(/namespace=default&sort=Ready/);
  await press(page, 'More columns');
  await page.getByRole('columnheader', { name: 'IP', exact: true }).waitFor();
  await page.getByLabel('Namespace', { exact: true }).selectOption('kube-public');
  await press(page, 'Show all namespaces');
  await page
    .getByRole('link', { name: /^cart-/ })
    .first()
    .waitFor();
  await page.getByLabel('Search this list').fill('a=b=c');
  await page.getByText('Invalid label selector').waitFor();
});

it('searches across kinds [long]', async () => {
  await cluster.apply([deployment('needle', 0), configMap('needle-config')]);
  const page = await open('/objects?q=needle');
  await page.getByRole('link', { name: 'needle-config' }).waitFor();
  await page.getByRole('heading', { name: 'Deployments' }).waitFor();
  await checkScreen(page, 'objects-search');
});

it('has elements only for the visible rows of a long list, and is operated by keyboard [long]', async () => {
  const names = Array.from({ length: 300 }, (_, index) => `map-${String(index).padStart(3, '0')}`);
  await Promise.all(names.map((name) => cluster.api.create(ConfigMap, configMap(name, {}, 'many'))));
  const page = await open('/objects/configmaps?namespace=many&q=map-');
  await page.getByRole('link', { name: 'map-000' }).waitFor();
  expect(await page.getByRole('row').count()).toBeLessThan(40);

  for (const key of ['/', 'ArrowDown', 'End', 'k']) await page.keyboard.press(key);
  await page.getByRole('row', { name: 'map-298', selected: true }).waitFor();
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: 'map-298' }).waitFor();
});

it('shows a list as it was at each step of the slider, and then live again [long]', async () => {
  await cluster.time.advance('1s');
  const created = await cluster.api.create(ConfigMap, configMap('step-a', {}, 'past'));
  await cluster.api.update(ConfigMap, { ...created, data: { one: '1' } });
  await cluster.api.create(ConfigMap, configMap('step-b', {}, 'past'));
  await cluster.api.delete(ConfigMap, { namespace: 'past', name: 'step-a' });
  await lastRevision(cluster);
  const page = await open(`/objects/configmaps?namespace=past&q=step-&at=${created.metadata.resourceVersion}`);
  await expectRows(page, ['step-a 0']);
  await page.getByText('read-only').first().waitFor();
  const steps = [
    ['Next', ['step-a 1']],
    ['Next', ['step-a 1', 'step-b 0']],
    ['Previous', ['step-a 1']],
    ['Previous', ['step-a 0']],
    ['Previous', []],
  ] as const;
  for (const [direction, rows] of steps) {
    await page.getByRole('button', { name: `${direction} change` }).click();
    await expectRows(page, rows);
  }
  await page.keyboard.press('l');
  await expectRows(page, ['step-b 0']);
  await cluster.api.delete(ConfigMap, { namespace: 'past', name: 'step-b' });
  await expectRows(page, []);
});

it('discovers CRDs with their columns, and at a past revision knows those of then [long]', async () => {
  const page = await open('/objects');
  await page.getByLabel('Filter kinds').fill('plan');
  await page.getByRole('link', { name: 'Planets' }).click();
  await page.getByText('No Planets').waitFor();
  await checkScreen(page, 'objects-empty');
  await cluster.apply([planet('jupiter', 95), planet('mars', 2)]);
  await expectRows(page, ['jupiter default 95', 'mars default 2']);

  const list = `${new URL(page.url()).origin}/objects/planets.example.com`;
  await page.goto(`${list}?sort=Moons&at=${await lastRevision(cluster)}`);
  await expectRows(page, ['mars default 2', 'jupiter default 95']);
  await page.goto(`${list}?at=${beforePlanets}`);
  await page.getByText(`no resource "planets.example.com" at revision ${beforePlanets}`).waitFor();
  await page.getByRole('link', { name: 'Pods', exact: true }).waitFor();
  expect(await page.getByRole('link', { name: 'Planets' }).count()).toBe(0);
});

it('keeps the rows while the API server is down, says so, and catches up [long]', async () => {
  await cluster.apply(configMap('outage-a'));
  const page = await open('/objects/configmaps?q=outage');
  await expectRows(page, ['outage-a']);
  await cluster.stop('apiserver-1');
  await page.getByText('Out of date:').waitFor();
  await expectRows(page, ['outage-a']);
  await cluster.start('apiserver-1');
  await cluster.apply(configMap('outage-b'));
  await expectRows(page, ['outage-a', 'outage-b']);
});

it('lets a user work who may only read one namespace [long]', async () => {
  const rbac = 'rbac.authorization.k8s.io';
  const metadata = { name: 'reader', namespace: 'shop' };
  const rules = [{ apiGroups: ['', 'example.com'], resources: ['pods', 'planets'], verbs: ['get', 'list', 'watch'] }];
  const [roleRef, subjects] = [{ apiGroup: rbac, kind: 'Role', name: 'reader' }, [{ kind: 'User', name: 'jane' }]];
  await cluster.apply([
    { apiVersion: `${rbac}/v1`, kind: 'Role', metadata, rules },
    { apiVersion: `${rbac}/v1`, kind: 'RoleBinding', metadata, roleRef, subjects },
    planet('earth', 1, 'shop'),
  ]);
  const page = await open('/objects/planets.example.com', 'jane');
  await page.getByText('You may not list Planets in all namespaces').waitFor();
  await checkScreen(page, 'objects-forbidden');
  await page.getByLabel('Your namespace').fill('shop');
  await page.keyboard.press('Enter');
  await expectRows(page, ['earth 1']);
  await cluster.apply(planet('earth', 2, 'shop'));
  await expectRows(page, ['earth 2']);

  await page.getByRole('link', { name: 'Secrets' }).click();
  await page.getByText('You may not list Secrets in shop').waitFor();
  await page.getByRole('link', { name: 'Planets' }).click();
  await page.getByRole('link', { name: 'earth' }).click();
  expect(await page.getByRole('button', { name: 'Delete' }).isDisabled()).toBe(true);
  await page.goto(`${page.url()}?at=${beforePlanets}`);
  await page.getByText('History is for administrators').first().waitFor();

  await page.goto(new URL('/objects/planets.example.com?namespace=shop', page.url()).href);
  await expectRows(page, ['earth 2']);
  await cluster.api.delete(RoleBinding, metadata);
  await page.getByText('You may not list Planets in shop').waitFor();
  await cluster.apply(planet('mars', 1, 'shop'));
  await page.reload();
  await page.getByText('You may not list Planets in shop').waitFor();
  expect(await page.getByRole('link', { name: /earth|mars/ }).count()).toBe(0);
});
