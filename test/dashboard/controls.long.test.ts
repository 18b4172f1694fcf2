/** @needs chromium */
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { Node, Pod, PodDisruptionBudget } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import type { Page } from 'playwright-core';
import { checkScreen, press, useBrowser } from './browser.ts';
import { deployment, hostile } from './objects-fixture.ts';

const browser = useBrowser();
const bare = { namespace: 'default', name: 'bare' };
const budget = { namespace: 'default', name: 'keep-web' };
const rbac = { apiVersion: 'rbac.authorization.k8s.io/v1' };
let cluster: TestCluster;

const open = async (path: string, user = 'ada') => browser.open((await cluster.dashboard({ path, user })).url);
const submit = (page: Page) => page.locator('dialog [type=submit]').click();
const operations = async () => (await cluster.recording()).operations();
const podNames = async () =>
  (await cluster.api.list(Pod)).items.filter(({ spec }) => spec.nodeName).map(({ metadata }) => metadata.name);

function binding(name: string, role: string) {
  const [roleRef, subjects] = [{ kind: 'ClusterRole', name: role }, [{ kind: 'User', name }]];
  return { ...rbac, kind: 'ClusterRoleBinding', metadata: { name }, roleRef, subjects };
}

beforeEach(async () => {
  cluster = await startCluster({ nodes: 1, time: 'real', https: true });
  await cluster.recording();
  const { replicas: _, ...agent } = deployment('agent', 1).spec;
  const rules = [{ apiGroups: [''], resources: ['nodes', 'pods'], verbs: ['get', 'list', 'watch'] }];
  await cluster.apply([
    { ...rbac, kind: 'ClusterRole', metadata: { name: 'reader' }, rules },
    binding('ada', 'cluster-admin'),
    binding('jane', 'reader'),
    deployment('web', 1),
    { ...deployment('agent', 1), kind: 'DaemonSet', spec: agent },
    { apiVersion: 'v1', kind: 'Pod', metadata: bare, spec: agent.template.spec },
  ]);
  const spec = { minAvailable: 1, selector: { matchLabels: { app: 'web' } } };
  await cluster.api.create(PodDisruptionBudget, { metadata: budget, spec });
  await cluster.settle();
}, 120_000);
afterEach(() => cluster.close());

it('pauses, advances, saves and resumes as the user', async () => {
  const page = await open('/timeline');
  await press(page, 'Pause clock');
  await page.getByText("The cluster's clock is paused.").waitFor();
  const before = cluster.clock.now();
  await press(page, 'Advance clock');
  await page.getByLabel('Duration').fill(hostile);
  await submit(page);
  await page.getByRole('dialog').getByRole('alert').getByText('<img src=x').waitFor();
  await checkScreen(page, 'control-advance');
  await press(page, '1m');
  await submit(page);
  await page.getByText('Advanced the clock by 1m.').waitFor();
  expect(cluster.clock.now() - before).toBe(60_000);

  await press(page, 'Save snapshot');
  await page.getByLabel('Name', { exact: true }).fill('first');
  await submit(page);
  await page.getByText(/Saved \d+ objects as first/).waitFor();
  expect((await cluster.raw.get('/apis/control.orrery.dev/v1/snapshots/first')).status).toBe(200);
  await press(page, 'Resume clock');
  await page.getByRole('button', { name: 'Pause clock' }).waitFor();
  expect(await operations()).toMatchObject(['pause', 'advance', 'resume'].map((kind) => ({ kind, user: 'ada' })));

  await page.getByTitle('In a test, call cluster.fork().').waitFor();
  await press(page, 'Previous change');
  await page.getByRole('button', { name: 'Save snapshot', disabled: true }).waitFor();
});

it('kills the containers of a pod, and says when none runs [long]', async () => {
  const page = await open('/objects/pods/default/bare');
  await press(page, 'Make it fail');
  await checkScreen(page, 'control-fail');
  await submit(page);
  await cluster.waitFor(
    Pod,
    bare,
    (pod) => pod?.status.containerStatuses?.[0]?.lastState?.terminated?.exitCode === 137,
  );
  expect((await operations()).at(-1)).toMatchObject({ kind: 'fault', user: 'ada', targets: ['default/bare'] });

  const spec = { containers: [{ name: 'c', image: 'c' }], nodeSelector: { no: 'node' } };
  await cluster.api.create(Pod, { metadata: { ...bare, name: 'pending' }, spec });
  await page.goto(new URL('pending', page.url()).href);
  await press(page, 'Make it fail');
  await submit(page);
  await page.getByText('Nothing was killed').waitFor();
});

it('tells a user what is not permitted, and denies it on the server', async () => {
  await cluster.api.patch(
    Node,
    { namespace: '', name: 'node-1' },
    { type: 'merge', body: { spec: { unschedulable: true } } },
  );
  const page = await open('/objects/nodes/-/node-1', 'jane');
  for (const name of ['Uncordon', 'Drain', 'Pause clock', 'Save snapshot', 'Fork from here'])
    await page.getByRole('button', { name, disabled: true }).waitFor();
  await page.getByRole('button', { name: 'Advance clock' }).press('Enter');
  await page.getByText('jane may not create advances.control.orrery.dev.').waitFor();

  const call = (name: string, input: object) =>
    page.evaluate(
      async ([path = '', body]) => (await fetch(path, { method: 'POST', body })).json(),
      [`/api/${name}`, JSON.stringify(input)],
    );
  const calls = {
    'control.advance': { duration: '1m' },
    'control.pause': { paused: true },
    'control.snapshot': { name: 'janes' },
    'control.fork': { name: 'janes', at: 'live' },
    'objects.cordon': { name: 'node-1', unschedulable: false },
    'orrery.failPod': { namespace: 'default', pod: 'bare', container: '*' },
  };
  for (const [name, input] of Object.entries(calls))
    expect([name, await call(name, input)]).toMatchObject([name, { problem: { reason: 'forbidden' } }]);
  const denied = { state: 'Blocked', reason: expect.stringContaining('"jane" cannot create') };
  const drain = { name: 'node-1', force: true, deleteEmptyDirData: true };
  expect(await call('objects.drain', drain)).toMatchObject({ data: [denied, denied] });
  await page.goto(new URL('/timeline', page.url()).href);
  await page.getByText('History is for administrators. You are signed in as jane.').waitFor();
  await cluster.api.patch(
    Node,
    { namespace: '', name: 'node-1' },
    { type: 'merge', body: { spec: { unschedulable: null } } },
  );
});

it('cordons, and drains as far as a PDB allows [long]', async () => {
  const page = await open('/objects/nodes/-/node-1');
  for (const name of ['Cordon', 'Uncordon', 'Drain']) {
    await press(page, name);
    await submit(page);
    if (name !== 'Drain') await page.getByRole('dialog').waitFor({ state: 'detached' });
  }
  await page.getByText('It has no controller').waitFor();
  expect(await podNames()).toHaveLength(3);
  await page.getByLabel('Also evict pods without a controller').check();
  await submit(page);
  await page.getByRole('dialog').getByText('The disruption budget keep-web needs 1 healthy pods').waitFor();
  await page.locator('.diagnosis-sentence strong', { hasText: 'PodDisruptionBudget default/keep-web' }).waitFor();
  await checkScreen(page, 'control-drain');
  await cluster.waitFor(Pod, bare, (pod) => pod === undefined);
  expect(await podNames()).toHaveLength(2);

  await press(page, 'Stop');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  await press(page, 'Drain');
  await submit(page);
  await page.getByText('1 pod left.').waitFor();
  await cluster.api.delete(PodDisruptionBudget, budget);
  await page.getByText('Drained node-1: 1 pod evicted.').waitFor();
  expect(await podNames()).toEqual([expect.stringMatching(/^agent-/)]);
  const changes = await (await cluster.recording()).changes({ resource: 'pods', ...bare, limit: 100 });
  expect(changes.map(({ cause }) => cause?.user)).toContain('ada');
});
