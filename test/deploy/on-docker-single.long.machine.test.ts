/**
 * @needs dockerd, kubectl, chromium
 * @ordered
 */
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { press, useBrowser } from '../dashboard/browser.ts';
import { relay } from '../dashboard/relay.ts';
import { succeeded } from '../support/orrery-command.ts';
import { TestMachine } from '../support/test-machine.ts';
import { DeployedCluster } from './deployed-cluster.ts';
import { DockerHost } from './docker-host.ts';

jest.setTimeout(600_000);

const browser = useBrowser();
let machine: TestMachine;
let cluster: DeployedCluster;
let host: DockerHost;

beforeAll(async () => {
  machine = new TestMachine();
  cluster = new DeployedCluster(machine);
  host = new DockerHost(machine);
  await machine.start();
  await cluster.prepare();
  await Promise.all([host.start(), cluster.buildImages()]);
  await host.run(cluster);
});

afterAll(async () => {
  await host.stop();
  await machine.remove();
});

it('runs the example with each service in a container of its own, also after storage is killed', async () => {
  cluster.address = host.addressOf('apiserver-1');
  await cluster.applyExample();
  expect(await cluster.scaleExample(3)).toBe(3);
  await host.docker('restart', '--time=0', host.containers.get('storage-1')?.getId() ?? 'storage-1');
  expect(await cluster.scaleExample(4)).toBe(4);
});

it("signs in to the dashboard with a ServiceAccount's token, and gets its permissions", async () => {
  await cluster.kubectl('create', 'serviceaccount', 'reader');
  await cluster.kubectl('create', 'rolebinding', 'reader', '--clusterrole=view', '--serviceaccount=default:reader');
  await using dashboard = await relay(machine, `http://${host.addressOf('dashboard-1')}:6480`);
  const page = await browser.open(new URL('/objects/pods?namespace=default', dashboard.url).href);
  const signIn = async (token: string) => {
    await page.getByLabel('Bearer token').fill(token);
    await press(page, 'Sign in');
  };
  await signIn('wrong');
  await page.getByRole('alert').waitFor();
  await signIn(await cluster.kubectl('create', 'token', 'reader'));
  await page
    .getByRole('row', { name: /hello-/ })
    .first()
    .waitFor();
  await page.goto(new URL('/objects/secrets?namespace=default', dashboard.url).href);
  await page.getByText(/may not list Secrets/).waitFor();
});

it('is checked, backed up and restored by the usual commands', async () => {
  succeeded(await cluster.orrery('status', '--check'));
  expect(succeeded(await cluster.orrery('logs', 'storage'))).toContain('storage-1 service started');
  const saved = `${machine.folder}/saved`;
  succeeded(await cluster.orrery('backup', saved));
  await cluster.kubectl('delete', 'deployment/hello');
  succeeded(await cluster.orrery('restore', saved));
  cluster.address = host.addressOf('apiserver-1');
  expect(await cluster.scaleExample(2)).toBe(2);
});

it('takes faults in its containers', async () => {
  const chaos = (...words: string[]) => cluster.json('chaos', ...words);
  expect(await chaos('list')).toEqual({ faults: [], silent: [] });
  const { verdict, rounds } = await chaos('run', 'api-errors');
  expect([verdict, rounds[0].strikes > 0]).toEqual(['Passed', true]);
  const scheduler = host.containers.get('scheduler-1')?.getId() ?? '';
  await host.docker('update', '--restart=no', scheduler);
  await chaos('inject', 'kill', 'service=scheduler');
  expect(await host.docker('wait', scheduler)).toBe('137');
});
