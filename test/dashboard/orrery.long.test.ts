/** @needs chromium */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Node, Pod } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import type { Page } from 'playwright-core';
import { boss, worker } from '../support/job-services.ts';
import { checkScreen, press, useBrowser, waitInPage } from './browser.ts';
import { deployApp } from './workload.fixture.ts';

const browser = useBrowser();
let cluster: TestCluster;
let beforePods: number;
beforeAll(async () => {
  cluster = await startCluster({ time: 'real', nodes: 3, storageReplicas: 3, recorder: true });
  // The not-ready taint goes a moment later, and until then the scheduler would spread the pods unevenly.
  const isReady = ({ spec, status }: Node) =>
    !spec.taints?.length && status.conditions?.some((one) => one.type === 'Ready' && one.status === 'True');
  const nodes = await cluster.waitForAll(Node, (all) => all.filter(isReady).length === 3);
  beforePods = Math.max(...nodes.map(({ metadata }) => Number(metadata.resourceVersion)));
  await deployApp(cluster, 'web', 12);
}, 60_000);
afterAll(() => cluster.close());

const open = async (path = '/orrery') => browser.open((await cluster.dashboard({ path })).url);
const body = (page: Page, name: RegExp) =>
  page.getByRole('group', { name: 'Services and nodes' }).getByRole('button', { name });
const details = (page: Page) => page.getByRole('region', { name: 'Details' });

it('draws leaders, pods and measured traffic, and moves only if the user allows motion', async () => {
  const page = await open();
  await body(page, /^storage-\d healthy leader/).waitFor();
  await body(page, /^node-1 Ready 4 pods/).waitFor();
  await body(page, /^scheduler-1 healthy leader · [\d.]+\/s/).waitFor();
  await page.getByText('Raft messages').waitFor();
  await details(page).getByText('node:node-1').waitFor();
  expect(await page.locator('.orrery-sky canvas').count()).toBe(0);

  await page.emulateMedia({ reducedMotion: 'no-preference' });
  const isPainted = `(() => {
    const canvas = document.querySelector('.orrery-sky canvas');
    return canvas?.getContext('2d').getImageData(0, 0, canvas.width, canvas.height).data.includes(255);
  })()`;
  await waitInPage(page, isPainted);
  await checkScreen(page, 'orrery');
}, 60_000);

it('partitions the scheduler by keyboard, so that a pod stays pending until the fault is ended [long]', async () => {
  const hostile = '<img src=x onerror=alert(1)>';
  cluster.log.warn(`${hostile}\u001b[2J`, { unit: 'scheduler-1' });
  const page = await open();
  await body(page, /^scheduler-1 healthy/).press('Enter');
  await details(page)
    .getByText(/^\d+ revisions?, at \d+$/)
    .waitFor();
  await page.getByRole('log').getByText(`${hostile}\\u001b[2J`).waitFor();
  await page.waitForURL(/select=instance%2Fscheduler-1/);

  await page.getByRole('button', { name: 'Partition' }).press('Enter');
  await page.getByText('Partitioned scheduler-1 for 30s.').waitFor();
  const key = { namespace: 'default', name: 'late' };
  await cluster.api.create(Pod, { metadata: key, spec: { containers: [{ name: 'main', image: 'web' }] } });
  await body(page, /^scheduler-1 partitioned/).waitFor();
  await details(page).getByText('cut instance=scheduler-1 duration=30s', { exact: true }).waitFor();
  await checkScreen(page, 'orrery-fault');
  expect((await cluster.api.get(Pod, key))?.spec.nodeName).toBeUndefined();

  await page.getByRole('button', { name: 'End fault' }).click();
  await cluster.waitFor(Pod, key, (pod) => pod?.spec.nodeName !== undefined);
  await cluster.api.delete(Pod, key, { gracePeriodSeconds: 0 });
  expect(await cluster.chaos.active()).toEqual([]);

  await body(page, /^scheduler-1 healthy/).waitFor();
  await press(details(page), 'Pause');
  await page.getByText('Paused scheduler-1 for 30s.').waitFor();
  await press(page, 'Close details');
  await details(page)
    .getByRole('button', { name: /^scheduler-1/ })
    .click();
  await details(page).getByRole('heading', { name: 'scheduler-1' }).waitFor();
  await press(page, 'End fault');
  await body(page, /^scheduler-1 healthy/).waitFor();
}, 60_000);

it("kills one of a node's services after a confirmation", async () => {
  const page = await open('/orrery?select=node/node-2');
  await details(page).getByRole('button', { name: 'kubelet healthy' }).click();
  await page.getByRole('log').getByText('service started').waitFor();
  await checkScreen(page, 'orrery-node');
  for (const name of ['Kill', 'Cancel', 'Kill']) await press(page, name);
  await page.getByRole('dialog', { name: 'Kill kubelet-node-2?' }).getByRole('button', { name: 'Kill' }).click();
  await page.getByRole('log').getByText('service started').nth(1).waitFor();
}, 60_000);

it('shows nodes, pods, leaders and writers of a past moment, without health [long]', async () => {
  const page = await open(`/orrery?at=${beforePods}`);
  await page.getByText('3 nodes and 0 pods at this moment of the log. Health and faults are live only.').waitFor();
  await body(page, /^node-1 Ready 0 pods/).waitFor();
  await details(page).getByText('node:node-1').waitFor();
  await checkScreen(page, 'orrery-past');
  await body(page, /^scheduler-1 leader/).click();
  await details(page).getByText('Health, lag, logs and faults are live only.').waitFor();
  expect(await page.getByRole('button', { name: 'Partition' }).count()).toBe(0);
}, 60_000);

it("shows each consumer's backlog, running handler and dead letters [long]", async () => {
  const handle = (job: string) => (job === 'bad' ? Promise.reject(new Error('<b>no</b>')) : released.promise);
  const released = Promise.withResolvers<void>();
  const moreServices = [
    boss((client) => ['bad', 'slow', 'last'].map((name) => client.emit('jobs.queued', { name }))),
    worker('clerk', handle, { deliveriesMax: 1 }),
  ];
  const own = await startCluster({ time: 'real', nodes: 0, services: ['storage', 'apiserver'], moreServices });
  try {
    const page = await browser.open((await own.dashboard({ path: '/orrery' })).url);
    await details(page)
      .getByText(/backlog2dead letters1handlerjobs.queued #2 for/)
      .waitFor();
    await body(page, /^clerk-1/).press('Enter');
    await details(page)
      .getByText(/was #1, failed at .*: <b>no<\/b>/)
      .waitFor();
    await checkScreen(page, 'orrery-consumers');
    await page.close();
  } finally {
    released.resolve();
    await own.close();
  }
}, 60_000);

it('rejects a user who is no administrator, on the server', async () => {
  const page = await browser.open((await cluster.dashboard({ user: 'mallory', path: '/orrery' })).url);
  await page.getByText('For administrators', { exact: true }).waitFor();
  const calls = {
    'orrery.inject': { kind: 'cut', instance: 'scheduler-1' },
    'orrery.end': { units: ['scheduler-1'] },
    'orrery.log': { unit: 'apiserver-1' },
    'orrery.events': { unit: 'apiserver-1' },
    'orrery.consumers': {},
    'orrery.past': { revision: beforePods },
    'experiments.past': { revision: beforePods },
  };
  for (const [name, input] of Object.entries(calls)) {
    expect(await callFrom(page, name, input)).toMatchObject({ problem: { reason: 'forbidden' } });
  }
  const firstMessage = await page.evaluate(`new Promise((resolve) => {
    const socket = new WebSocket('ws://' + location.host + '/api/live');
    socket.onopen = () => socket.send(JSON.stringify({ type: 'open', id: 1, name: 'orrery.live', data: {} }));
    socket.onmessage = ({ data }) => resolve(JSON.parse(data));
  })`);
  expect(firstMessage).toMatchObject({ type: 'end', problem: { reason: 'forbidden' } });
  expect(await cluster.chaos.active()).toEqual([]);
}, 60_000);

it('names what is wrong with a request [long]', async () => {
  const page = await open();
  await body(page, /^scheduler-1/).waitFor();
  const messageOf = async (name: string, input: object) => (await callFrom(page, name, input)).problem?.message;
  expect(await messageOf('orrery.log', { unit: '../kubeconfig' })).toBe('There is no instance ../kubeconfig.');
  expect(await messageOf('orrery.inject', { kind: 'cut', instance: 'nobody' })).toMatch(
    /^there is no instance "nobody"/,
  );
  expect(await messageOf('orrery.inject', { kind: 'cut', node: 'node-1', duration: 'long' })).toMatch(/duration/);
  expect(await messageOf('orrery.inject', { kind: 'cut' })).toMatch(/aim it with/);
});

function callFrom(page: Page, name: string, input: object): Promise<{ problem?: { message: string } }> {
  const request = JSON.stringify({ method: 'POST', body: JSON.stringify(input) });
  return page.evaluate(`fetch('/api/${name}', ${request}).then((response) => response.json())`);
}
