/** @needs chromium */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { ConfigMap } from '@orrery/api/objects';
import { serveRecording } from '@orrery/dashboard';
import { openRecording } from '@orrery/history';
import { startCluster, type TestCluster } from '@orrery/testing';
import { checkScreen, useBrowser } from './browser.ts';

const browser = useBrowser();
const key = { namespace: 'default', name: 'settings' };
let cluster: TestCluster;
afterEach(() => cluster.close());

it('shows a pause, counts no discarded writes, and marks and names a restore', async () => {
  cluster = await startCluster({ time: 'real', https: true, startTime: '2031-05-05T03:00:00Z' });
  await cluster.api.create(ConfigMap, { metadata: key });
  const snapshot = await cluster.snapshot();
  await cluster.clock.advance('1m');
  await cluster.api.delete(ConfigMap, key);
  await cluster.restore(snapshot);
  const page = await browser.open((await cluster.dashboard({ path: '/orrery' })).url);
  await page.getByText(/^Writes in the last/).waitFor();
  expect(await page.locator('.orrery-writer', { hasText: 'admin' }).count()).toBe(0);

  await cluster.api.create(ConfigMap, { metadata: { ...key, name: 'later' } });
  await page.locator('.orrery-writer', { hasText: 'admin' }).waitFor();
  await cluster.clock.pause();
  await page.getByText("The cluster's clock is paused.").waitFor();
  await page.getByText('Nobody has written anything.').waitFor();
  await page.getByRole('button', { name: 'Paused', exact: true }).waitFor();
  await checkScreen(page, 'paused');

  await page.goto(new URL('/objects/nodes/-/node-1?tab=usage', page.url()).href);
  await page.getByRole('img', { name: /^CPU over time, until 03:0/ }).waitFor();

  await page.goto(new URL('/why/configmaps/default/settings', page.url()).href);
  await page.getByText('This began when system:admin restored a snapshot.').waitFor();
  await checkScreen(page, 'why-restored');
  await page.getByRole('button', { name: /system:admin restored a snapshot/ }).click();
  await page.getByText('A request by system:admin did this directly.').waitFor();
}, 120_000);

it('lists a run without an object under Experiments, live and in its recording', async () => {
  cluster = await startCluster();
  const directory = mkdtempSync(join(tmpdir(), 'orrery-run-'));
  const recording = join(directory, 'run.orrery');
  await cluster.chaos.run('api-errors', { recording });
  const server = await serveRecording('run', await openRecording(recording), cluster.log);
  try {
    const live = await cluster.dashboard({ path: '/experiments' });
    for (const url of [live.url, await server.signInUrl(undefined, '/experiments')]) {
      const page = await browser.open(url);
      await page.getByRole('article').getByText('Passed.').waitFor();
      await page
        .getByRole('img', { name: /^fault at / })
        .first()
        .waitFor();
      await page.getByRole('button', { name: /ran the experiment api-errors/ }).waitFor();
      if (url === live.url) await checkScreen(page, 'experiment-run');
      await page.close();
    }
  } finally {
    await server.close();
    rmSync(directory, { recursive: true });
  }
}, 120_000);
