/**
 * @needs chromium
 * @ordered
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { serveRecording } from '@orrery/dashboard';
import { openRecording } from '@orrery/history';
import { MemoryLogger } from '@orrery/runtime';
import { startCluster, type TestCluster } from '@orrery/testing';
import type { Page } from 'playwright-core';
import { mistakes, reader, shop } from './application-fixture.ts';
import { checkScreen, press, useBrowser } from './browser.ts';
import { configMap, expectRows, hostile, lastRevision, password } from './objects-fixture.ts';

const browser = useBrowser();
let cluster: TestCluster;
let whileHealthy: number;

const open = async (path: string, user?: string) => browser.open((await cluster.dashboard({ path, user })).url);
const go = (page: Page, path: string) => page.goto(new URL(path, page.url()).href);
const region = (page: Page, name: string) => page.getByRole('region', { name, exact: true });
const problems = (page: Page) => region(page, 'Problems').getByRole('listitem');
const problem = (page: Page, hasText: string | RegExp) => problems(page).filter({ hasText });

beforeAll(async () => {
  cluster = await startCluster({ time: 'virtual', volumeProvisioner: true });
  await cluster.apply([...shop, ...reader]);
  await cluster.time.advance('30s');
  whileHealthy = await lastRevision(cluster);
  await cluster.apply(mistakes);
  await cluster.time.advance('3m');
});
afterAll(() => cluster.close());

it('opens with the problems by root cause, and leads to the sentence on the object and in Why', async () => {
  const page = await open('/');
  const missing = problem(page, 'ConfigMap mail does not exist');
  await missing.getByText('Evidence').click();
  await missing.getByRole('link', { name: 'Deployment newsletter' }).first().waitFor();
  await missing.getByRole('link', { name: 'Deployment mailer' }).first().waitFor();
  await problem(page, 'Pod migrate').filter({ hasText: 'code 3' }).filter({ hasText: hostile }).waitFor();
  expect(await problems(page).count()).toBe(6);
  expect(await page.locator('img').count()).toBe(0);
  await checkScreen(page, 'application-problems');

  const marked = region(page, 'Namespace shop').locator('.graph-node.bad');
  await marked.filter({ hasText: 'tools Ingress' }).waitFor();
  expect((await marked.locator('b').allTextContents()).sort().join(' ')).toBe(
    'api api archive backup mail mailer migrate newsletter tools',
  );
  expect(await marked.filter({ hasText: 'backup' }).getAttribute('title')).toContain('gp3');
  const services = await page.locator('.graph-name', { hasText: 'Service' }).locator('b').allTextContents();
  expect(services).toEqual(['api', 'web', 'primary']);

  const rollout = problem(page, 'does-not-exist:2').filter({ hasText: /It began .*system:admin/ });
  await rollout.getByRole('link', { name: 'Deployment api' }).click();
  await page.getByText('Rollout failed, 1/3 updated').waitFor();
  await region(page, 'Diagnosis').filter({ hasText: 'does-not-exist:2' }).waitFor();
  await checkScreen(page, 'application-rollout');

  await go(page, '/why/pods/shop/migrate');
  await region(page, 'Diagnosis').filter({ hasText: hostile }).waitFor();
  await page.getByRole('list', { name: 'Chain of writes' }).waitFor();
  await checkScreen(page, 'application-why');
  await page.getByRole('link', { name: 'Open object' }).click();
  await region(page, 'Containers').filter({ hasText: 'Error, exit code 3' }).waitFor();
  await region(page, 'Diagnosis').getByText('Evidence').click();
  await checkScreen(page, 'application-crash');
});

it('draws what leads to what, in the past too [long]', async () => {
  const page = await open(`/?at=${whileHealthy}`);
  await page.getByText('No problems found.').waitFor();
  const nodes = region(page, 'Namespace shop').getByRole('link');
  await nodes.first().waitFor();
  expect(await Promise.all((await nodes.all()).map((node) => node.getAttribute('title')))).toEqual([
    'Ingress shop. Routes to Service web, Service api',
    'Service web. Selects Deployment web',
    `Deployment web. 2/2 ready. Uses ConfigMap settings, ConfigMap ${hostile}`,
    'ConfigMap settings',
    `ConfigMap ${hostile}. not found`,
    'Service api. Selects Deployment api',
    'Deployment api. 3/3 ready. Uses ConfigMap settings, Secret database',
    'Secret database',
    'Service primary. Selects StatefulSet db',
    'StatefulSet db. 1/1 ready. Uses Secret database, PersistentVolumeClaim data-db-0',
    'PersistentVolumeClaim data-db-0. Bound',
  ]);
  expect(await page.locator('.graph path').count()).toBe(11);
  expect(await page.content()).not.toContain(btoa(password));
  await checkScreen(page, 'application-graph');
});

it("shows a Service's pods, and a Node's pods and capacity [long]", async () => {
  const page = await open('/objects/services/shop/api');
  const pods = region(page, 'Pods').locator('tbody tr');
  await pods.first().filter({ hasText: 'ImagePull' }).waitFor();
  expect(await pods.count()).toBe(4);
  await checkScreen(page, 'application-service');

  await go(page, `/objects/nodes/-/node-1?at=${whileHealthy}`);
  await region(page, 'Capacity').getByRole('row', { name: 'cpu 1.5 ' }).waitFor();
  await region(page, 'Capacity').getByRole('row', { name: 'memory 768Mi ' }).waitFor();
  expect(await pods.count()).toBe(6);
  await checkScreen(page, 'application-node');
});

it('diagnoses for other users only from what they may read', async () => {
  const page = await open('/', 'jane');
  const received: string[] = [];
  page.on('websocket', (socket) => socket.on('framereceived', ({ payload }) => received.push(String(payload))));
  await page.getByLabel('Your namespace').waitFor();
  await page.reload();
  await page.getByLabel('Your namespace').fill('shop');
  await press(page, 'Open');
  await problem(page, 'Pod migrate').filter({ hasText: 'code 3' }).waitFor();
  await page.getByText('could not be read, so problems and causes may be missing').waitFor();
  await page.getByTitle('Secret database. not readable').waitFor();
  await checkScreen(page, 'application-user');

  await go(page, '/why/pods/default/payroll');
  await page.getByText('History is for administrators').waitFor();
  await region(page, 'Diagnosis').or(page.getByText('There is no diagnosis')).waitFor();
  // Of another namespace, a log, a StorageClass and the history.
  expect(received.join()).toContain('migrate');
  expect(received.join()).not.toMatch(/Insufficient|FATAL|gp3|system:admin|"isMissing":true/);
  await go(page, `/?namespace=shop&at=${whileHealthy}`);
  await region(page, 'Problems').getByText('History is for administrators').waitFor();
});

it('hides system objects until they are requested, and filters Diff [long]', async () => {
  const page = await open('/objects/configmaps');
  await expectRows(page, ['settings']);
  await page.getByLabel('Namespace', { exact: true }).selectOption('default');
  await page.getByRole('button', { name: 'Show 1 system object' }).click();
  await expectRows(page, ['kube-root-ca.crt']);
  await go(page, '/objects/clusterroles.rbac.authorization.k8s.io?q=cluster-admin');
  await expectRows(page, ['cluster-admin']);

  await go(page, '/diff');
  const objects = page.getByRole('list', { name: 'Differences' }).locator('> li');
  await objects.first().waitFor();
  expect(await page.getByLabel('Kind').textContent()).not.toMatch(/clusterroles|apiservices|flowschemas|priority/);
  await page.getByLabel('Namespace').selectOption('shop');
  await page.getByLabel('Kind').selectOption('configmaps');
  await objects.nth(1).waitFor({ state: 'detached' });
  expect(await objects.textContent()).toContain('shop/settings');
  await page.getByLabel('System objects').check();
  await objects.filter({ hasText: 'shop/kube-root-ca.crt' }).waitFor();
  expect(await objects.count()).toBe(2);
  await checkScreen(page, 'application-diff');

  await go(page, '/?namespace=fresh');
  await page.getByText('There is no namespace "fresh"').waitFor();
  await cluster.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'fresh' } });
  await cluster.time.advance('1s');
  await page.getByText('No problems found.').waitFor();
  await go(page, '/changes?system=1');
  const account = page.getByRole('link', { name: 'ServiceAccount fresh/default' });
  await account.waitFor();
  await page.getByLabel('System objects').uncheck();
  await account.waitFor({ state: 'detached' });
  await page.getByRole('link', { name: 'Namespace fresh' }).waitFor();
});

it('shows new values whole at 720 px, and opens the other fields [long]', async () => {
  const data = (version: string) => ({
    address: `https://example.com/${'segment/'.repeat(30)}${version}`,
    body: `${'line '.repeat(500)}${version}`,
    ...Object.fromEntries(Array.from({ length: 10 }, (_, index) => [`key${index}`, version])),
  });
  await cluster.apply(configMap('long', data('old')));
  await cluster.apply(configMap('long', data(hostile)));
  await lastRevision(cluster);
  const page = await open('/changes');
  await page.setViewportSize({ width: 720, height: 820 });
  const clipped = `[...document.querySelectorAll('.fields li, .history-scroll, .page')].filter((one) => one.scrollWidth > one.clientWidth).length`;
  const values = page.locator('.fields').first().locator('ins');
  for (const [view, more] of [
    ['changes', 10],
    ['why/configmaps/default/long', 9],
  ] as const) {
    await go(page, `/${view}`);
    expect(await values.first().textContent()).toBe(JSON.stringify(data(hostile).address));
    expect(await values.nth(1).textContent()).toContain(hostile);
    expect(await page.evaluate(clipped)).toBe(0);
    if (view !== 'changes') await region(page, 'Diagnosis').waitFor();
    await checkScreen(page, `narrow-${view.split('/')[0]}`);
    await page
      .getByRole('button', { name: `and ${more} more fields` })
      .first()
      .click();
    await values.nth(11).waitFor();
    expect(await values.nth(1).textContent()).toBe(JSON.stringify(data(hostile).body));
    await press(page, 'show less');
    await values.nth(11).waitFor({ state: 'detached' });
  }
});

it('drops a problem when it is solved, while a recording keeps it [long]', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'orrery-dashboard-'));
  const file = join(directory, 'shop.orrery');
  await cluster.saveRecording(file);
  const server = await serveRecording('shop.orrery', await openRecording(file), new MemoryLogger());
  try {
    const page = await open('/application?namespace=shop');
    await problem(page, 'ConfigMap mail').waitFor();
    expect(await problem(page, 'payroll').count()).toBe(0);
    await cluster.apply(configMap('mail', {}, 'shop'));
    await cluster.time.advance('2m');
    await problem(page, 'mailer').waitFor({ state: 'detached' });

    await page.goto(await server.signInUrl(undefined, '/'));
    await problem(page, 'ConfigMap mail does not exist').waitFor();
    await page.close();
  } finally {
    await server.close();
    rmSync(directory, { recursive: true });
  }
});
