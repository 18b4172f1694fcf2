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
import { startCluster, type TestCluster } from '@orrery/testing';
import type { Page } from 'playwright-core';
import { checkScreen, press, useBrowser } from './browser.ts';
import { configMap, deployment, hostile } from './objects-fixture.ts';

const browser = useBrowser();
let cluster: TestCluster;

const lane = (page: Page, name: string | RegExp) => page.getByRole('listitem', { name });
const open = async (query = '') => browser.open((await cluster.dashboard({ path: `/timeline${query}` })).url);

async function apply(...objects: object[]): Promise<void> {
  await cluster.apply(objects);
  await cluster.settle();
}

beforeAll(async () => {
  cluster = await startCluster({ startTime: '2031-05-05T23:45:00Z' });
  await cluster.recording();
  await cluster.simulate({ match: { image: 'worker' }, exitAfter: '20s', exitCode: 3 });
  await apply(deployment('web', 2), configMap('settings'));
  const snapshot = await cluster.snapshot();
  await apply(deployment('worker', 1), configMap('settings', { level: 'debug' }));
  await cluster.clock.advance('20m');
  await cluster.restore(snapshot);
  await cluster.chaos.inject({ kind: 'kill', podLabels: 'app=web', container: '*' });
  await cluster.clock.advance('30s');
}, 120_000);
afterAll(() => cluster.close());

it('draws states below their owners, in order across an advance and a restore', async () => {
  const page = await open();
  const crashed = lane(page, /^Pod worker/).getByRole('button', { name: /^(CrashLoopBackOff|Error)/ });
  await lane(page, /^Pod web/)
    .getByRole('button', { name: /^Running, restart 1/ })
    .first()
    .waitFor();
  await checkScreen(page, 'timeline');
  const kinds = await page.locator('.lanes-kind').allTextContents();
  expect(kinds.join(' ')).toMatch(/^(Deployment ReplicaSet (Pod )+){2}ConfigMap/);
  expect(await lane(page, /kube-root-ca/).count()).toBe(0);

  const mark = (name: RegExp) => page.locator('.lanes').getByRole('button', { name });
  const inOrder = [mark(/admin advanced the clock by 20m/), crashed.last(), mark(/restored/), mark(/fault kill/)];
  const lefts = await Promise.all(inOrder.map(async (one) => Number((await one.boundingBox())?.x)));
  expect(lefts).toEqual([...new Set(lefts)].sort((one, other) => one - other));
  expect((await page.locator('.lanes-tick').allTextContents()).join()).toMatch(/^5 May.*6 May.*5 May/);

  await mark(/admin advanced the clock by 20m/).click();
  await page.waitForURL(/at=\d+/);
  await crashed.nth(3).click();
  await page.getByRole('button', { name: 'Zoom in' }).click();
  await mark(/fault kill/).waitFor({ state: 'detached' });
  await press(page, 'Earlier');
  await page.waitForURL(({ searchParams }) => searchParams.has('to') && !searchParams.has('from'));
  await press(page, 'Reset zoom');
  await mark(/fault kill/).waitFor();
  await lane(page, /^Pod worker/)
    .getByRole('link')
    .click();
  await page.locator('.objects-crumbs', { hasText: /(CrashLoopBackOff|Error).*Read-only/ }).waitFor();
});

it('shows a recording in a narrow window, with the bars of the slider and no controls [long]', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'orrery-timeline-'));
  await cluster.saveRecording(join(directory, 'run.orrery'));
  const server = await serveRecording('run', await openRecording(join(directory, 'run.orrery')), cluster.log);
  try {
    const page = await browser.open(await server.signInUrl(undefined, '/timeline'));
    await page.setViewportSize({ width: 720, height: 820 });
    await lane(page, /^Pod worker/).waitFor();
    expect((await page.locator('.time-bars i').nth(5).boundingBox())?.width).toBeGreaterThan(2.5);
    await checkScreen(page, 'timeline-narrow');
    await page.getByRole('button', { name: 'Fork from here', disabled: true }).press('Enter');
    await page.getByText('A recording is read-only.').waitFor();
    await page.close();
  } finally {
    await server.close();
    rmSync(directory, { recursive: true });
  }
});

it('follows writes, filters, and shows hostile names as text [long]', async () => {
  const page = await open('?failing=1');
  await lane(page, 'Deployment worker').waitFor();
  expect(await lane(page, /^(ConfigMap|Node)/).count()).toBe(0);
  expect(await lane(page, /^Pod web/).count()).toBe(2);
  await page.getByLabel('Only with failures').click();
  await page.getByLabel('Kind').selectOption('ConfigMap');
  await page.getByText('1 object', { exact: true }).waitFor();
  await page.getByLabel('Kind').selectOption('');
  await page.getByRole('searchbox').fill('<img');
  await page.getByText('No matching objects').waitFor();

  const name = hostile.replaceAll('/', '');
  await apply({ apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'ClusterRole', metadata: { name } });
  await page.getByRole('link', { name }).waitFor();
  expect(await page.locator('main img, main script').count()).toBe(0);
});

it('marks an advance of virtual time, which cannot be paused [long]', async () => {
  const page = await open();
  await page.getByTitle('Virtual time passes only when it is advanced.').waitFor();
  await page.getByRole('button', { name: 'Advance clock' }).click();
  await page.getByLabel('Duration').fill('90s');
  await page.keyboard.press('Enter');
  await page.getByText('Advanced the clock by 90s.').waitFor();
  await page.getByText('+90s').waitFor({ state: 'attached' });
});

it('gives crowded marks no caption of single letters [long]', async () => {
  for (let round = 0; round < 25; round++) {
    await cluster.chaos.inject({ kind: 'cut', service: 'scheduler', duration: '1s' });
    await cluster.clock.advance('2s');
  }
  const page = await open();
  await page
    .getByRole('button', { name: /scheduler/ })
    .nth(24)
    .waitFor();
  const widths = await page.evaluate<number[]>(
    `[...document.querySelectorAll('.lanes-note > div')].map((caption) => caption.parentElement.clientWidth)`,
  );
  expect(Math.min(...widths)).toBeGreaterThan(40);
  expect(widths.length).toBeGreaterThan(0);
});

it('folds many dependents, and pages many lanes [long]', async () => {
  await apply(deployment('many', 15), ...Array.from({ length: 100 }, (_, index) => configMap(`many-${index}`)));
  const page = await open('?q=many');
  await page.getByText('117 objects, page 1 of 2').waitFor();
  expect(await lane(page, /many/).count()).toBe(100);
  await page.getByRole('button', { name: 'Next page' }).click();
  await lane(page, 'ConfigMap many-99').waitFor();
  await page.getByRole('button', { name: 'Previous page' }).click();
  await page.getByRole('button', { name: '3 more', exact: true }).click();
  await page.getByText('16 objects').waitFor();
  expect(await lane(page, /^Pod many/).count()).toBe(15);
  await press(page, 'Show all owners');
  await page.getByText('117 objects, page 1 of 2').waitFor();
});
