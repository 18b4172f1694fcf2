/** @needs chromium */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ConfigMap } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import type { Page } from 'playwright-core';
import { press, useBrowser } from './browser.ts';
import { configMap, deployment, lastRevision } from './objects-fixture.ts';

const browser = useBrowser();
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({ time: 'real', https: true, recorder: true });
  const app = deployment('web', 1);
  const command = ['sh', '-c', 'echo FATAL at the start; seq 423; sleep 86400'];
  Object.assign(app.spec.template.spec.containers[0] ?? {}, { command });
  await cluster.apply([app, configMap('settings', { mode: 'a' })]);
}, 60_000);
afterAll(() => cluster.close());

const web = 'deployments.apps/default/web';
const open = async (path: string, user?: string) => browser.open((await cluster.dashboard({ path, user })).url);
const go = (page: Page, path: string) => page.goto(new URL(path, page.url()).href);

it('says that a log is cut off, and loads the rest', async () => {
  const page = await open(`/objects/${web}?tab=logs`);
  await page.getByRole('log').getByText('423', { exact: true }).waitFor();
  // A tab that opened before the container started has followed its whole log.
  await page.reload();
  await page.getByRole('searchbox').fill('FATAL');
  await page.getByText('No loaded line matches the filter.').waitFor();
  await press(page, 'Load older lines');
  await page.getByRole('log').getByText('FATAL at the start').waitFor();
});

it('shows why a simulated container ran nothing or failed [long]', async () => {
  const page = await open(`/objects/${web}?tab=shell`);
  for (const [command, shown] of [
    ['', /no interactive shell/],
    ['cat /nope', /nope.*No such file/],
    ['ps aux', /"ps" was not run/],
  ] as const) {
    await page.getByRole('textbox', { name: 'Command' }).fill(command);
    await press(page, 'Connect');
    await page.locator('.xterm-rows').getByText(shown).waitFor();
    await page.getByRole('button', { name: 'Connect', exact: true }).waitFor();
  }
});

it("lets a rule give the result of a simulated container's shell [long]", async () => {
  await cluster.simulate({ match: { image: 'ruled' }, exec: [{ command: 'sh', stdout: 'from the rule' }] });
  await cluster.apply([deployment('ruled', 1)]);
  const page = await open('/objects/deployments.apps/default/ruled?tab=shell');
  await press(page, 'Connect');
  await page.locator('.xterm-rows').getByText('from the rule').waitFor();
});

it('lists a restore and a changed Secret, and shows no revision that is yet to come [long]', async () => {
  const snapshot = await cluster.snapshot();
  await cluster.apply([configMap('doomed')]);
  await cluster.restore(snapshot);
  const page = await open('/changes?by=users');
  await page.getByRole('row').nth(1).getByText('restored a snapshot').waitFor();
  for (const key of ['one', 'two'])
    await cluster.apply([{ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'key' }, stringData: { key } }]);
  await page.getByText('data.key a new value (masked)').waitFor();
  await go(page, '/changes?at=999999');
  await page.getByText('Not found').waitFor();
  await go(page, `/why/${web}?field=image`);
  await page.getByText('try spec.template.spec.containers[web].image').waitFor();
});

it("reads a time as the page shows it, and counts a duration from the slider's moment [long]", async () => {
  const key = { namespace: 'default', name: 'settings' };
  const change = async (mode: string) => {
    await cluster.clock.advance('1m');
    await cluster.api.patch(ConfigMap, key, { type: 'merge', body: { data: { mode } } });
    return lastRevision(cluster);
  };
  const [at] = [await change('b'), await change('c')];
  const page = await open(`/diff?at=${at}&from=5s`);
  await page.getByText('data.mode "a" → "b"').waitFor();
  await go(page, '/changes?by=users');
  const cell = await page.getByRole('row').filter({ hasText: '"b" → "c"' }).getByRole('cell').first().textContent();
  const shownMs = Date.parse(`2000-01-01T${cell?.split(' ')[0]}Z`);
  await go(page, `/diff?from=${new Date(shownMs - 1000).toISOString().slice(11, 19)}`);
  await page.getByText('data.mode "b" → "c"').waitFor();
});

it('keeps the namespace of a reader from view to view [long]', async () => {
  const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'view' };
  const binding = { apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'RoleBinding', metadata: { name: 'reader' } };
  await cluster.apply([{ ...binding, roleRef, subjects: [{ kind: 'User', name: 'reader' }] }]);
  const page = await open('/?namespace=default', 'reader');
  await page.getByRole('link', { name: 'Objects' }).click();
  await page.getByRole('row', { name: /web-/ }).waitFor();
  const kinds = page.getByRole('navigation', { name: 'Kinds' });
  await kinds.getByRole('link', { name: 'ConfigMaps' }).waitFor();
  expect(await kinds.getByRole('link', { name: /^(Secrets|Nodes|Roles)$/ }).count()).toBe(0);
  await page.keyboard.press('Control+k');
  await page.keyboard.type('web');
  await page.getByRole('option', { name: '“web” in objects', selected: true }).waitFor();
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: 'Deployments' }).waitFor();
});

it('says that a link is used, and signs out [long]', async () => {
  const { url } = await cluster.dashboard();
  const page = await browser.open(url);
  await page.getByRole('link', { name: 'Objects' }).waitFor();
  await page.goto('about:blank');
  await page.goto(url);
  await page.getByText('has been used already. You are still signed in').waitFor();
  await press(page, 'Sign out');
  await page.getByRole('heading', { name: 'Sign in to Orrery' }).waitFor();
});

it('injects one fault for a double click [long]', async () => {
  const page = await open('/orrery?select=instance/scheduler-1');
  await page.getByRole('button', { name: 'Partition', exact: true }).dblclick();
  await press(page, 'End fault');
  await page.getByText('The faults have ended.').waitFor();
  const operations = await (await cluster.recording()).operations();
  expect(operations.filter(({ kind }) => kind === 'fault')).toHaveLength(1);
});

it('keeps the names in the orrery legible at 390 px [long]', async () => {
  const page = await open('/orrery');
  await page.setViewportSize({ width: 390, height: 800 });
  const box = await page.locator('.orrery-sky').getByText('scheduler-1').boundingBox();
  expect(box?.height).toBeGreaterThan(10);
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
});

it('leaves room for the text of Changes at 390 px [long]', async () => {
  const page = await open('/changes?by=users');
  await page.setViewportSize({ width: 390, height: 800 });
  const box = await page.getByRole('cell', { name: 'Deployment default/web' }).first().boundingBox();
  expect(box?.width).toBeGreaterThan(250);
});
