/** @needs chromium */
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { Deployment, Pod } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import { checkScreen, press, useBrowser } from './browser.ts';
import { deployApp } from './workload.fixture.ts';

const browser = useBrowser();
const hostile = '<img src=x onerror=alert(1)></span><script>alert(2)</script>';
const web = '/objects/deployments.apps/default/web';
let cluster: TestCluster;
beforeEach(async () => {
  cluster = await startCluster({ time: 'real', https: true, recorder: true });
  const logs = ['listening on :8080', hostile, '\u001b[31mred\u001b[0m \u202eturned'];
  await cluster.simulate({ match: { image: 'web' }, logs, usage: { cpu: '120m', memory: '48Mi' } });
  await deployApp(cluster, 'web', 2, { resources: { requests: { cpu: '250m', memory: '64Mi' } } });
}, 60_000);
afterEach(() => cluster.close());

const open = async (path: string, user?: string) => browser.open((await cluster.dashboard({ path, user })).url);

it('charts what the pods of a workload use, and a node [long]', async () => {
  const page = await open(`${web}?tab=usage`);
  await page.getByRole('region', { name: 'Memory' }).getByText('96 MiB of 128 MiB requested').waitFor();
  await page
    .getByRole('region', { name: 'CPU' })
    .getByText(/^\d+m of 500m requested$/)
    .waitFor();
  await page.getByRole('img', { name: 'CPU over time' }).locator('canvas').waitFor();
  await checkScreen(page, 'usage');

  await page.goto(new URL('/objects/nodes/-/node-1?tab=usage', page.url()).href);
  await page
    .getByRole('region', { name: 'Memory' })
    .getByText(/ allocatable$/)
    .waitFor();
}, 60_000);

it('merges logs as text, follows new pods and filters', async () => {
  const page = await open(`${web}?tab=logs`);
  const log = page.getByRole('log');
  await page.getByText('8 lines from 2 containers').waitFor();
  expect(await log.getByText(hostile, { exact: true }).count()).toBe(2);
  expect(await log.getByText('red \\u202eturned', { exact: true }).count()).toBe(2);
  expect(await log.locator('img, script').count()).toBe(0);

  const key = { namespace: 'default', name: 'web' };
  await cluster.api.patch(Deployment, key, { type: 'merge', body: { spec: { replicas: 3 } } });
  await page.getByText('12 lines from 3 containers').waitFor();
  await checkScreen(page, 'logs');

  await page.getByRole('searchbox', { name: 'Filter lines' }).fill('LISTENING');
  await page.getByText('3 lines from 3 containers').waitFor();
  await page.getByRole('checkbox', { name: 'Previous run' }).check();
  await page.getByText('No container has restarted.').waitFor();
}, 60_000);

it('shows the run before a crash [long]', async () => {
  const containers = [{ name: 'main', image: 'busybox', command: ['sh', '-c', 'echo last words; exit 1'] }];
  await cluster.api.create(Pod, { metadata: { namespace: 'default', name: 'crash' }, spec: { containers } });
  const page = await open('/objects/pods/default/crash?tab=logs&previous=true');
  await page.getByRole('log').getByText('last words').first().waitFor();

  await press(page, 'Previous change');
  await press(page, 'Return to the present');
  await page.getByRole('log').waitFor();
}, 60_000);

it('runs commands in a terminal, with input and exit codes', async () => {
  const page = await open(`${web}?tab=shell`);
  const screen = page.locator('.xterm-rows');
  await page.getByRole('textbox', { name: 'Command' }).fill('echo $HOSTNAME; exit 3');
  await page.getByRole('button', { name: 'Connect' }).click();
  await screen.getByText(/^web-\w+-\w+$/).waitFor();
  await screen.getByText('exited with code 3').waitFor();

  await page.getByRole('textbox', { name: 'Command' }).fill('cat');
  await page.getByRole('button', { name: 'Connect', exact: true }).click();
  await screen.getByText(/: cat$/).waitFor();
  await page.keyboard.type('typed');
  await screen.getByText('typed').waitFor();
  await checkScreen(page, 'shell');
  await page.getByRole('button', { name: 'Disconnect' }).click();
}, 60_000);

it("reads logs, runs commands and measures only with the user's permissions", async () => {
  const rbac = { apiVersion: 'rbac.authorization.k8s.io/v1', metadata: { name: 'lister' } };
  const rules = [{ apiGroups: ['', 'apps'], resources: ['pods', 'deployments'], verbs: ['get', 'list', 'watch'] }];
  const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'lister' };
  await cluster.apply([
    { ...rbac, kind: 'ClusterRole', rules },
    { ...rbac, kind: 'ClusterRoleBinding', roleRef, subjects: [{ kind: 'User', name: 'eve' }] },
  ]);
  const page = await open(`${web}?tab=logs`, 'eve');
  await page.getByText(/User "eve" cannot get resource "pods\/log"/).waitFor();

  await page.getByRole('link', { name: 'Shell' }).click();
  await page.getByRole('button', { name: 'Connect' }).click();
  await page
    .locator('.xterm-rows')
    .getByText(/User "eve" cannot/)
    .waitFor();

  await page.getByRole('link', { name: 'CPU and memory' }).click();
  await page.getByText('Charts need the metrics API, or permission to get nodes/proxy.').waitFor();
  await checkScreen(page, 'usage-forbidden');
}, 60_000);
