/**
 * @needs chromium, go, haproxy, curl, mkfs.ext4, losetup, perl
 * @ordered
 */
import { afterAll, beforeAll, it, jest } from '@jest/globals';
import { HostCluster } from '../hosts/harness/host-cluster.ts';
import { HostNetwork } from '../hosts/harness/host-network.ts';
import { succeeded } from '../support/orrery-command.ts';
import { webPod } from '../support/web.fixture.ts';
import { press, useBrowser } from './browser.ts';
import { relay } from './relay.ts';

jest.setTimeout(600_000);

const browser = useBrowser();
const network = new HostNetwork(2);
const cluster = new HostCluster(network);
const [server, worker] = [network.host(1), network.host(2)];

beforeAll(async () => {
  await network.start();
  await cluster.up();
  await cluster.join(worker, 'worker');
  await cluster.untilHealthy();
});
afterAll(() => cluster.remove());

async function open(path: string) {
  const link = /http:\S+/.exec(succeeded(await server.orrery('dashboard', '--no-open')))?.[0] ?? '';
  const relayed = await relay(server, link);
  const url = new URL(relayed.url);
  const [pathname = '', search = ''] = path.split('?');
  return { ...relayed, page: await browser.open(Object.assign(url, { pathname, search }).href) };
}

it('runs a shell in a real container on another host, with a terminal and its exit code', async () => {
  await server.apply(webPod('web', worker.nodeName));
  await server.kubectl('wait', '--for=condition=Ready', 'pod/web', '--timeout=120s');
  await using dashboard = await open('/objects/pods/default/web?tab=shell');
  const { page } = dashboard;
  await press(page, 'Connect');
  await page.locator('.xterm-rows').getByText('/ #').waitFor();
  await page.keyboard.type('test -t 0 && echo $(hostname) has $((6 * 7))\n');
  await page.locator('.xterm-rows').getByText('web has 42').waitFor();
  await page.keyboard.type('exit 3\n');
  await page.locator('.xterm-rows').getByText('exited with code 3').waitFor();
});

it('shows a partitioned host as unreachable, and as healthy when it is back', async () => {
  await using dashboard = await open('/orrery');
  const shown = (state: string) =>
    dashboard.page
      .getByRole('list', { name: 'Hosts' })
      .getByRole('button', { name: `worker ${worker.nodeName} ${state}`, exact: true })
      .waitFor({ timeout: 120_000 });
  await shown('healthy');
  await worker.partition();
  await shown('unreachable');
  await worker.heal();
  await shown('healthy');
});
