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

it('shows the newest run of an experiment and an earlier one, each with its verdict, live and in its recording', async () => {
  cluster = await startCluster();
  const directory = mkdtempSync(join(tmpdir(), 'orrery-run-'));
  const recording = join(directory, 'run.orrery');
  const experiment = (tolerate: string) => ({
    metadata: { name: 'cut' },
    spec: {
      question: 'Do the services stay healthy?',
      faults: [{ kind: 'partition', service: 'scheduler', duration: '20s' } as const],
      probes: [{ kind: 'services', tolerate } as const],
    },
  });
  const Experiment = await cluster.chaos.startController();
  await cluster.api.create(Experiment, experiment('1m'));
  await cluster.waitFor(Experiment, { namespace: '', name: 'cut' }, (one) => one?.status?.phase === 'Passed');
  await cluster.chaos.run(experiment('1s'), { recording });
  const server = await serveRecording('run', await openRecording(recording), cluster.log);
  try {
    const live = await cluster.dashboard({ path: '/experiments' });
    for (const url of [live.url, await server.signInUrl(undefined, '/experiments')]) {
      const page = await browser.open(url);
      const verdict = (text: string) => page.getByRole('article').getByText(text).waitFor();
      await verdict('Failed.');
      await page
        .getByRole('img', { name: /^fault at / })
        .first()
        .waitFor();
      if (url === live.url) await checkScreen(page, 'experiment-run');
      const marks = page.getByRole('button', { name: /ran the experiment cut/ });
      await page.getByRole('navigation', { name: 'Runs' }).getByText('Passed').click();
      await verdict('Passed.');
      await marks.last().click();
      await verdict('Failed.');
      await marks.first().click();
      await verdict('Passed.');
      await page.close();
    }
  } finally {
    await server.close();
    rmSync(directory, { recursive: true });
  }
}, 120_000);
