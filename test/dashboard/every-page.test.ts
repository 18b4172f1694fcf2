/** @needs chromium */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import type { Locator, Page } from 'playwright-core';
import { mistakes, shop } from './application-fixture.ts';
import { useBrowser } from './browser.ts';
import { hostile } from './objects-fixture.ts';

const browser = useBrowser();
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({ addOns: true, logCollector: true });
  await cluster.apply(shop);
  await cluster.time.advance('10s');
  await cluster.apply(mistakes);
  await cluster.time.advance('90s');
});
afterAll(() => cluster.close());

const web = 'deployments.apps/shop/web';

/** Each page's own file, in the long tier, operates its controls. */
const pages: [string, (page: Page) => Locator][] = [
  ['/', (page) => page.getByText('ConfigMap mail does not exist')],
  [`/objects/${web}`, (page) => page.getByRole('cell', { name: 'MinimumReplicasAvailable' })],
  [`/objects/${web}?tab=yaml`, (page) => page.getByRole('link', { name: 'wrote spec.replicas.' })],
  [`/objects/${web}?tab=events`, (page) => page.getByText('ScalingReplicaSet')],
  [`/why/${web}`, (page) => page.getByText('deployment-controller')],
  ['/changes', (page) => page.getByText('Pod default/payroll')],
  ['/timeline', (page) => page.locator('.lanes').getByRole('button', { name: /^(CrashLoopBackOff|Error)/ })],
  ['/logs?q=FATAL', (page) => page.getByRole('log').getByText(`FATAL: ${hostile}`)],
  ['/orrery', (page) => page.getByRole('button', { name: /^scheduler-1 healthy leader/ })],
  ['/experiments', (page) => page.getByText('No experiments yet')],
];

it("shows the cluster's state on every page, and users' text as text", async () => {
  const page = await browser.open((await cluster.dashboard()).url);
  await page.getByRole('link', { name: 'Logs' }).waitFor();
  for (const [path, shown] of pages) {
    await page.goto(new URL(path, page.url()).href);
    await shown(page).first().waitFor();
    expect([path, await page.locator('img').count()]).toEqual([path, 0]);
  }
});
