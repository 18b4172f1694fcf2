/** @needs chromium */
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { Pod } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import { checkScreen, useBrowser } from './browser.ts';
import { deployApp } from './workload.fixture.ts';

const browser = useBrowser();
const hostile = '<img src=x onerror=alert(1)></span><script>alert(2)</script>';
let cluster: TestCluster;

function run(name: string, script: string, nodeName = 'node-1') {
  const containers = [{ name: 'main', image: 'busybox', command: ['sh', '-c', `${script}; sleep 999`] }];
  const spec = { nodeName, containers, terminationGracePeriodSeconds: 0 };
  return cluster.api.create(Pod, { metadata: { namespace: 'default', name }, spec });
}

beforeEach(async () => {
  cluster = await startCluster({ time: 'real', nodes: 2, logCollector: true });
  const logs = ['listening on :8080', hostile, '\u001b[31mupstream timeout\u001b[0m after 5s'];
  await cluster.simulate({ match: { image: 'web' }, logs });
  await run('migrate', 'echo Timeout waiting for the database');
  await deployApp(cluster, 'web', 2);
  await cluster.waitForLog({ pod: 'migrate' });
  const key = { namespace: 'default', name: 'migrate' };
  await cluster.api.delete(Pod, key);
  await cluster.waitFor(Pod, key, (pod) => pod === undefined);
});
afterEach(() => cluster.close());

const open = async (path: string, user?: string) => browser.open((await cluster.dashboard({ path, user })).url);

it('searches by keyboard, shows lines as text, and links a deleted pod to its last state', async () => {
  const page = await open('/objects');
  await page.getByRole('link', { name: 'Logs' }).waitFor();
  await page.keyboard.type('gl');
  const log = page.getByRole('log');
  await log.getByText(hostile, { exact: true }).nth(1).waitFor();
  expect(await log.locator('img, script').count()).toBe(0);
  await checkScreen(page, 'log-search-all');

  await page.keyboard.type('/timeout');
  await page.getByText('3 lines').waitFor();
  expect(await log.getByText('upstream timeout after 5s', { exact: true }).count()).toBe(2);
  await page.waitForURL(/\/logs\?q=timeout$/);
  await checkScreen(page, 'log-search');
  await log.getByRole('link', { name: 'default/migrate/main' }).click();
  await page.getByRole('heading', { name: 'migrate' }).waitFor();
});

it('opens a search from its address, follows it, and explains errors and empty results [long]', async () => {
  const page = await open('/logs?q=%5Elate%5Cd&regex=true&pod=late');
  await page.getByText('No matching lines').waitFor();
  await checkScreen(page, 'log-search-empty');
  await run('late-1', 'echo late1', 'node-2');
  await page.getByRole('log').getByText('late1', { exact: true }).waitFor();

  await page.getByRole('searchbox', { name: 'Search the logs' }).fill('(');
  await page.getByText(/Invalid regular expression/).waitFor();
  await checkScreen(page, 'log-search-invalid');
});

it('pages back through more matches than it shows [long]', async () => {
  await run('counter', Array.from({ length: 600 }, (_, at) => `echo count ${at}.`).join('; '));
  await cluster.waitForLog({ text: 'count 599.' });
  const page = await open('/logs?pod=counter');
  await page.getByText('The last 500 lines').waitFor();
  await page.getByRole('link', { name: 'Older lines' }).click();
  await page.getByRole('log').getByText('count 0.').waitFor();
});

it('names a node that does not respond, until it is back [long]', async () => {
  const page = await open('/logs?q=timeout');
  await page.getByText('3 lines').waitFor();
  await cluster.stop('log-collector-node-2');
  const problem = page.getByRole('alert').getByText(/No logs from node-2/);
  await problem.waitFor();
  await checkScreen(page, 'log-search-unavailable');
  await cluster.start('log-collector-node-2');
  await problem.waitFor({ state: 'detached' });
});

it('is for administrators', async () => {
  const page = await open('/logs', 'jane');
  await page.getByText(/Searching logs is for administrators/).waitFor();
  expect(await page.getByRole('link', { name: 'Logs' }).count()).toBe(0);
});
