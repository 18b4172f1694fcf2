/**
 * @needs go, haproxy, curl, mkfs.ext4, losetup, perl
 * @ordered
 */
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { isLong } from '../../tools/test/variations.ts';
import { eventually } from '../support/eventually.ts';
import { webPod } from '../support/web.fixture.ts';
import { HostCluster } from './harness/host-cluster.ts';
import { HostNetwork } from './harness/host-network.ts';

jest.setTimeout(400_000);
/** With empty caches, Go first compiles nats-server. */
const startTimeoutMs = 900_000;

const network = new HostNetwork(4);
const [first, survivor, third, worker] = [network.host(1), network.host(2), network.host(3), network.host(4)];
const cluster = new HostCluster(network);

const write = (name: string) => ['create', 'configmap', name, '--request-timeout=5s'];
let addresses: string[] = [];

/** For a client without ARP entries. */
async function areServed(): Promise<boolean> {
  await network.client.shell(
    'ip neighbour flush all; for ip; do curl -fsS --max-time 2 http://$ip/; done',
    ...addresses,
  );
  return true;
}

/** Joins the worker, and puts its pod behind a load balancer and an Ingress. */
async function serveFromWorker(): Promise<void> {
  await cluster.join(worker, 'worker');
  await survivor.apply(webPod('web', worker.nodeName));
  await survivor.shell(`kubectl expose pod web --type=LoadBalancer --port=80 --target-port=8080
    kubectl create ingress web --default-backend=web:80; kubectl wait --for=condition=Ready --timeout=90s pod/web`);
  await eventually('the addresses are served', async () => {
    addresses = (await survivor.kubectl('get', 'service/web', 'ingress/web', '-o=jsonpath={..ingress[0].ip}')).split(
      ' ',
    );
    return addresses.length === 2 && (await areServed());
  });
}

beforeAll(async () => {
  await network.start();
  await cluster.up('--without=dashboard,recorder,log-collector,metrics-server');
  for (const host of [survivor, third]) await cluster.join(host, 'server');
  if (isLong()) await serveFromWorker();
  await cluster.untilHealthy();
}, startTimeoutMs);
afterAll(() => cluster.remove());

it('acknowledges no write after two of three servers have lost power, and names the cure', async () => {
  await first.kubectl(...write('with-three'));
  await third.cutPower();
  // From here on, every write needs the survivor.
  let attempt = 0;
  await eventually('two servers take a write', async () => Boolean(await first.kubectl(...write(`try-${attempt++}`))));
  await first.kubectl('create', 'configmap', 'with-two');
  await first.cutPower();

  expect((await survivor.run(['kubectl', ...write('with-one')])).exitCode).toBe(1);
  expect((await survivor.orrery('host', 'remove', first.nodeName)).stderr).toContain('reset-quorum');
});

it('keeps serving the load balancer and Ingress addresses without a quorum, each from one node [long]', async () => {
  await eventually('the survivor has noticed', async () => (await survivor.orrery('status')).stderr.includes('quorum'));
  await eventually('the addresses are served', areServed);
  const links = await Promise.all([survivor, worker].map((host) => host.shell('ip -o address')));
  expect(addresses.map((address) => links.filter((text) => text.includes(` ${address}/`)).length)).toEqual([1, 1]);
});

it('has every acknowledged write after a reset of the quorum, and takes new ones', async () => {
  await survivor.shell('orrery down --timeout=5s; orrery host reset-quorum; orrery up');
  await survivor.kubectl('create', 'configmap', 'after-reset');
  await survivor.kubectl('get', 'configmaps', 'with-three', 'with-two', 'after-reset');
  for (const host of [first, third]) await cluster.removeHost(host);
  await cluster.untilHealthy();
});

it('keeps a lost server from returning with its old data, and advises keeping that', async () => {
  await third.boot();
  expect((await third.orrery('up')).stderr).toMatch(/was removed by orrery host reset-quorum.* keep it/);
});
