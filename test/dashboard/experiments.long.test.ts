/** @needs chromium */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Node } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import { checkScreen, useBrowser } from './browser.ts';

const browser = useBrowser();
let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster();
}, 60_000);
afterAll(() => cluster.close());

it('shows an experiment while it runs, with its timeline afterwards, and as it was', async () => {
  const page = await browser.open((await cluster.dashboard({ path: '/experiments' })).url);
  await page.getByText('No experiments yet').waitFor();
  await checkScreen(page, 'experiments-empty');

  const Experiment = await cluster.chaos.startController();
  const key = { namespace: '', name: 'scheduler-cut' };
  const question = 'Does <script>alert(1)</script> notice a partitioned scheduler?';
  await cluster.api.create(Experiment, {
    metadata: { name: key.name },
    spec: {
      question,
      faults: [{ kind: 'cut', service: 'scheduler', after: '5s', duration: '20s' }],
      probes: [{ kind: 'services', tolerate: '5s' }, { kind: 'writes' }],
    },
  });
  const [running] = await cluster.waitForAll(Experiment, ([one]) => one?.status?.phase === 'Running');
  await page.getByText('The timeline appears with the verdict.').waitFor();

  await cluster.waitFor(Experiment, key, (one) => one?.status?.result !== undefined);
  const article = page.getByRole('article');
  await article.getByText('Failed.').waitFor();
  await article.getByText(question).waitFor();
  await article.getByRole('img', { name: /^fault at 5\.\d s$/ }).waitFor();
  await article.getByRole('img', { name: /^ok at .*, failing at / }).waitFor();
  await checkScreen(page, 'experiments');

  await page.goto(new URL(`/experiments/${key.name}?at=${running?.metadata.resourceVersion}`, page.url()).href);
  await article.getByText('Running.').waitFor();
  expect(await article.getByRole('img').count()).toBe(0);
}, 60_000);

it("shows a schedule's next time in UTC, whatever the browser's zone [long]", async () => {
  const spec = {
    question: 'Once a year?',
    schedule: '30 12 1 7 *',
    faults: [{ kind: 'cut', service: 'scheduler' }],
    probes: [{ kind: 'writes' }],
  };
  await cluster.apply([
    { apiVersion: 'chaos.orrery.local/v1', kind: 'Experiment', metadata: { name: 'yearly' }, spec },
  ]);
  const page = await browser.open((await cluster.dashboard({ path: '/experiments/yearly' })).url);
  await page.getByText('next run on 1 Jul at 12:30:00').waitFor();
});

it('folds 300 nodes into a belt, from which one can be chosen, while virtual time stands still [long]', async () => {
  const status = { conditions: [{ type: 'Ready', status: 'True' }] };
  const names = Array.from({ length: 299 }, (_, index) => `node-${index + 2}`);
  await cluster.settle(Promise.all(names.map((name) => cluster.api.create(Node, { metadata: { name }, status }))));
  const page = await browser.open((await cluster.dashboard({ path: '/orrery' })).url);
  await page.getByRole('button', { name: /^scheduler-1 healthy/ }).waitFor();
  await page.getByRole('button', { name: /^291 more nodes/ }).click();
  await checkScreen(page, 'orrery-belt');

  await page.getByRole('searchbox', { name: 'Find a node' }).fill('-277');
  await page.getByRole('button', { name: 'node-277 0 pods' }).click();
  await page.getByRole('button', { name: /^node-277 Ready/, pressed: true }).waitFor();
}, 60_000);
