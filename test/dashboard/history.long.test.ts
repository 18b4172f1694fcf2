/**
 * @needs chromium
 * @ordered
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ConfigMap, Deployment, Pod, Secret } from '@orrery/api/objects';
import { serveRecording } from '@orrery/dashboard';
import { openRecording } from '@orrery/history';
import { MemoryLogger } from '@orrery/runtime';
import { startCluster, type TestCluster } from '@orrery/testing';
import type { Page } from 'playwright-core';
import { checkScreen, press, useBrowser } from './browser.ts';

const browser = useBrowser();
const web = { namespace: 'default', name: 'web' };
const hostile = '<img src=x onerror=alert(1)>';
let cluster: TestCluster;
let beforeRollout: number;

const open = async (path: string) => browser.open((await cluster.dashboard({ path })).url);
const lastRevision = async () => (await (await cluster.recording()).span()).last.revision;
const changeRows = (page: Page) => page.locator('.changes tbody tr');
const atOf = (page: Page) => Number(new URL(page.url()).searchParams.get('at'));

async function rollOut(image: string): Promise<void> {
  const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'web', image }] } };
  const spec = { replicas: 2, selector: { matchLabels: { app: 'web' } }, template };
  await cluster.apply([{ apiVersion: 'apps/v1', kind: 'Deployment', metadata: web, spec }]);
  await cluster.time.advance(90_000);
  await cluster.waitFor(Deployment, web, (found) => found?.status?.updatedReplicas === 2);
}

beforeAll(async () => {
  cluster = await startCluster({ time: 'virtual' });
  await rollOut('web:1');
  await cluster.api.create(Secret, { metadata: web, stringData: { password: 'first-password' } });
  await cluster.api.create(ConfigMap, { metadata: web, data: { page: 'plain' } });
  beforeRollout = await lastRevision();
  await cluster.apply([
    { apiVersion: 'v1', kind: 'Secret', metadata: web, stringData: { password: 'second-password' } },
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: web, data: { page: hostile } },
  ]);
  await rollOut('web:2');
});
afterAll(() => cluster.close());

it("opens Changes on users' writes, also in the past, and adds those of controllers on request", async () => {
  const page = await open('/why');
  await page.getByRole('link', { name: 'Changes', exact: true }).click();
  await changeRows(page).first().filter({ hasText: '"web:1" → "web:2"' }).waitFor();
  expect(new Set(await page.locator('.writer-name').allTextContents())).toEqual(new Set(['system:admin']));
  await checkScreen(page, 'changes-users');

  await page.getByRole('slider').fill(String(beforeRollout));
  await changeRows(page).first().filter({ hasText: 'ConfigMap default/web' }).waitFor();
  expect(await changeRows(page).count()).toBe(3);
  await press(page, 'Live');
  await changeRows(page).nth(5).waitFor();
  await page.getByLabel('Controllers').check();
  await changeRows(page).filter({ hasText: 'replicaset-controller' }).first().waitFor();
  await page.getByRole('link', { name: 'Older changes' }).click();
  await page.waitForURL(/changes\?at=\d+$/);
});

it('lists changes live with their writers, without Leases and Events, and with names as text [long]', async () => {
  const page = await open('/changes');
  await changeRows(page).filter({ hasText: 'replicaset-controller' }).first().waitFor();
  expect(
    await changeRows(page)
      .filter({ hasText: /Lease|Event / })
      .count(),
  ).toBe(0);

  const role = { apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'ClusterRole', metadata: { name: hostile } };
  await cluster.apply([role]);
  await changeRows(page).first().filter({ hasText: hostile }).filter({ hasText: 'system:admin' }).waitFor();
  await checkScreen(page, 'changes');

  await changeRows(page).first().getByRole('link', { name: 'Why' }).click();
  await page.getByText('A request by system:admin did this directly.').waitFor();
  expect(await page.locator('img').count()).toBe(0);

  await page.goBack();
  await page.getByLabel('Leases and Events').check();
  await page.getByLabel('Filter').fill('leases node-1');
  await changeRows(page).first().filter({ hasText: 'kube-node-lease/node-1' }).waitFor();
  await page.getByLabel('Filter').fill('no-such-object');
  await page.getByText('No matching changes').waitFor();
});

it('moves in time by slider, step, palette and play, and keeps the moment in the address [long]', async () => {
  const page = await open('/changes');
  const newest = changeRows(page).first();
  await page.getByRole('slider').fill(String(beforeRollout));
  await newest.filter({ hasText: 'created' }).filter({ hasText: 'ConfigMap default/web' }).waitFor();
  await page.waitForURL(`**/changes?at=${beforeRollout}`);

  await page.keyboard.press(',');
  await newest.filter({ hasText: 'Secret default/web' }).waitFor();
  await page.waitForURL(() => atOf(page) < beforeRollout);
  await page.reload();
  await newest.filter({ hasText: 'Secret default/web' }).waitFor();
  await page.getByRole('button', { name: 'Next change' }).click();
  await newest.filter({ hasText: 'ConfigMap default/web' }).waitFor();

  await page.keyboard.press('Control+k');
  await page.getByRole('combobox', { name: 'Search' }).fill('10h');
  await page.keyboard.press('Enter');
  await page.getByText('is before the recording').waitFor();

  const slider = page.getByRole('slider');
  await slider.dragTo(slider, { targetPosition: { x: 30, y: 20 } });
  await page.waitForURL(() => atOf(page) < beforeRollout / 2);
  await press(page, 'Play');
  await press(page, 'Pause');
  await page.getByRole('button', { name: 'Play' }).waitFor();

  await slider.fill(String(beforeRollout));
  await page.getByRole('button', { name: 'Speed' }).click({ clickCount: 2 });
  await page.getByRole('button', { name: 'Play' }).click();
  await page.getByRole('button', { name: 'Live', pressed: true }).waitFor();
  await page.getByRole('button', { name: 'Play' }).waitFor();
});

it('shows the diff between two moments, with Secret values masked', async () => {
  const page = await open(`/changes?at=${beforeRollout}`);
  await page.getByRole('contentinfo').getByRole('link', { name: 'Diff' }).click();
  const objects = page.getByRole('list', { name: 'Differences' }).locator('> li');

  expect(await objects.filter({ hasText: 'deployments default/web' }).textContent()).toContain('"web:1" → "web:2"');
  expect(await objects.filter({ hasText: 'configmaps default/web' }).textContent()).toContain(hostile);
  const secret = await objects.filter({ hasText: 'secrets default/web' }).textContent();
  expect(secret).toContain('data.password');
  expect(secret).not.toMatch(new RegExp(`-password|${btoa('first-password')}|${btoa('second-password')}`));
  await checkScreen(page, 'diff');

  await cluster.api.create(ConfigMap, { metadata: { ...web, name: 'later' } });
  await lastRevision();
  await press(page, 'Refresh');
  await objects.filter({ hasText: 'configmaps default/later' }).waitFor();

  await page.getByLabel('From').fill('yesterday');
  await page.keyboard.press('Enter');
  await page.getByText('"yesterday" is not a point in time').waitFor();
});

it("leads from a pod back to the user's request, also for one field [long]", async () => {
  const [pod] = (await cluster.api.list(Pod, { namespace: 'default' })).items;
  const page = await open(`/why/pods/default/${pod?.metadata.name}`);
  const writers = page.getByRole('list', { name: 'Chain of writes' }).locator('.writer-name');
  await page.getByText('A request by system:admin led here').waitFor();
  expect(await writers.allTextContents()).toEqual(
    expect.arrayContaining(['system:admin', 'deployment-controller', 'replicaset-controller', 'kubelet']),
  );
  await checkScreen(page, 'why');

  await page.getByRole('link', { name: 'Open object' }).click();
  await page.locator('.tabs').getByRole('link', { name: 'Why' }).click();
  await page.getByLabel('Field').fill('spec.nodeName');
  await page.keyboard.press('Enter');
  await writers.last().filter({ hasText: 'scheduler' }).waitFor();
  await checkScreen(page, 'why-tab');

  await page.getByRole('navigation', { name: 'Views' }).getByRole('link', { name: 'Why' }).click();
  await page.getByText('Pick a write').waitFor();
  await checkScreen(page, 'why-start');
});

it('opens a recording at its end [long]', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'orrery-dashboard-'));
  const file = join(directory, 'rollout.orrery');
  await cluster.saveRecording(file);
  const server = await serveRecording('rollout.orrery', await openRecording(file), new MemoryLogger());
  try {
    const page = await browser.open(await server.signInUrl(undefined, '/changes'));
    await changeRows(page).first().filter({ hasText: 'default/later' }).waitFor();
    await page.getByRole('button', { name: 'End', pressed: true }).waitFor();
    await page.getByRole('slider').fill(String(beforeRollout));
    await changeRows(page).first().filter({ hasText: 'ConfigMap default/web' }).waitFor();
    await checkScreen(page, 'recording');
    await page.close();
  } finally {
    await server.close();
    rmSync(directory, { recursive: true });
  }
});
