/**
 * @needs go, curl, mkfs.ext4, losetup, perl
 * @ordered
 */
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { eventually } from '../support/eventually.ts';
import { retried } from '../support/test-machine.ts';
import { webPod, webService } from '../support/web.fixture.ts';
import type { Host } from './harness/host.ts';
import { HostNetwork, loadBalancerCidr } from './harness/host-network.ts';

jest.setTimeout(240_000);

const network = new HostNetwork(3);
const [first, second, worker] = [network.host(1), network.host(2), network.host(3)];
const twentyTimes = (command: string) => `(for i in $(seq 20); do ${command} || exit 1; done)`;
let ingressIp: string;

/** The endpoints whose state a host's kube-proxy has logged, with that state, in order. */
async function changesOn(host: Host): Promise<[string, string][]> {
  const lines = (await host.shell('grep -h "has changed its state" .orrery/logs/kube-proxy*.log || true')).split('\n');
  const changes = lines.filter(Boolean).map((line) => JSON.parse(line));
  const slices = await first.kubectl('get', 'endpointslices', '--all-namespaces', '-o', 'jsonpath={..port}');
  // The first server's services have restarted on other ports.
  const current = changes.filter(({ port }) => slices.split(' ').includes(`${port}`));
  return current.map(({ address, port, state }) => [`${address}:${port}`, state]);
}

const pidOf = (host: Host, service: string) => host.shell('pgrep -f "programs/$1.js"', service.replace(/^./, '[$&]'));

async function whileStopped(host: Host, service: string, work: () => Promise<unknown>): Promise<void> {
  const pid = await pidOf(host, service);
  await host.shell('kill -STOP "$1"', pid);
  await work().finally(() => host.shell('kill -CONT "$1"', pid));
}

/** Freezes the host's instance until `check` has passed, and waits until the host's own node uses it again. */
async function whileFrozen(host: Host, service: string, check: () => Promise<unknown>): Promise<void> {
  const isStalled = async () => (await changesOn(host)).at(-1)?.[1] === 'stalled';
  await whileStopped(host, service, () => eventually('it is left out', isStalled).then(check));
  await eventually('it is used again', async () => (await changesOn(host)).at(-1)?.[1] === 'open');
}

beforeAll(async () => {
  await network.start();
  await first.up(
    '--node-ip',
    first.address,
    '--processes',
    '--restart-unresponsive=45s',
    '--load-balancer-cidr',
    loadBalancerCidr,
  );
  await second.shell(await first.shell('orrery token create --control-plane'));
  await first.apply(webPod('web', first.nodeName), webService('web', 'web', 80));
  await first.kubectl('create', 'ingress', 'web', '--default-backend=web:80');
  await first.kubectl('wait', '--for=condition=Ready', '--timeout=90s', 'pod/web');
  const path = 'jsonpath={.status.loadBalancer.ingress[0].ip}';
  await first.kubectl('wait', `--for=${path}`, 'ingress/web');
  ingressIp = await first.kubectl('get', 'ingress/web', '-o', path);
  await network.client.fetch(ingressIp);
}, 900_000);
afterAll(() => network.remove());

it('a frozen DNS server gets no queries', async () => {
  const lookUp = 'timeout 1 nslookup -type=a web.default.svc.cluster.local > /dev/null';
  await whileFrozen(first, 'dns', () => first.inPod('web', retried(twentyTimes(lookUp))));
});

it.each([first, second])('a frozen ingress controller on $name gets no requests', async (host) => {
  const request = `curl -fs --max-time 1 ${ingressIp} > /dev/null`;
  await whileFrozen(host, 'ingress-controller', () => network.client.shell(retried(twentyTimes(request))));
});

it('the metrics API leaves out a frozen metrics server, and uses it again when the other one freezes', async () => {
  const request = (timeout: string) =>
    `kubectl --request-timeout=${timeout} get --raw /apis/metrics.k8s.io/v1beta1/nodes > /dev/null`;
  await first.shell(retried(request('30s')));
  // The first request waits for the probe, and does not fail.
  const isServed = () => first.shell(`${request('30s')} && ${twentyTimes(request('3s'))}`);
  await whileStopped(first, 'metrics-server', isServed);
  await whileStopped(second, 'metrics-server', isServed);
});

it('the address of a frozen kube-proxy moves to another node, and returns', async () => {
  const holds = async (host: Host) => (await host.shell('ip -4 -oneline address')).includes(` ${ingressIp}/32 `);
  const [holder, other] = (await holds(first)) ? [first, second] : [second, first];
  const isServed = () => network.client.shell(retried(twentyTimes(`curl -fs --max-time 1 ${ingressIp} > /dev/null`)));
  expect([await holds(holder), await holds(other)]).toEqual([true, false]);
  await whileStopped(holder, 'kube-proxy', async () => {
    await eventually('it has moved', async () => (await holds(other)) && !(await holds(holder)));
    await isServed();
  });
  await eventually('it has returned', async () => (await holds(holder)) && !(await holds(other)));
  await isServed();
});

it('every endpoint responds to the probes in the end, those of the API and the metrics too', async () => {
  const isOpen = async (host: Host) => [...new Map(await changesOn(host)).values()].every((state) => state === 'open');
  for (const host of [first, second]) await eventually(`${host.name} uses all endpoints`, () => isOpen(host));
});

it('a joined server and a worker restart a process that stays frozen', async () => {
  await worker.shell(`${await first.shell('orrery token create')} --processes`);
  const isReplaced = async (host: Host, service: string) => {
    const frozen = await pidOf(host, service);
    await host.shell('kill -STOP "$1"', frozen);
    await eventually(`${service} is restarted`, async () => (await pidOf(host, service)) !== frozen);
  };
  await Promise.all([isReplaced(second, 'apiserver'), isReplaced(worker, 'kubelet')]);
});
