/**
 * @needs go, haproxy, curl, mkfs.ext4, losetup, perl
 * @ordered
 */
import { randomBytes } from 'node:crypto';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { eventually } from '../support/eventually.ts';
import { succeeded } from '../support/orrery-command.ts';
import { webPod } from '../support/web.fixture.ts';
import type { Host } from './harness/host.ts';
import { HostCluster } from './harness/host-cluster.ts';
import { HostNetwork } from './harness/host-network.ts';

jest.setTimeout(400_000);

const network = new HostNetwork(4);
const [first, second, third, worker] = [network.host(1), network.host(2), network.host(3), network.host(4)];
const cluster = new HostCluster(network);
const keys = ['one', 'two'].map((name) => ({ name, secret: randomBytes(32).toString('base64') }));
/** Where a server without an equal copy of `/etc/keys.json` has it. */
const ownCopy = '.orrery/config-files/encryption-provider-config';

const write = (host: Host, path: string, value: object) => host.shell('echo "$1" > "$2"', JSON.stringify(value), path);
const encryption = (...used: unknown[]) => ({
  apiVersion: 'apiserver.config.k8s.io/v1',
  kind: 'EncryptionConfiguration',
  resources: [{ resources: ['secrets'], providers: [{ aescbc: { keys: used } }] }],
});
const serverList = () => first.kubectl('get', 'configmap/orrery-servers', '--namespace=kube-system', '-o=yaml');

beforeAll(async () => {
  await network.start();
  for (const host of [first, second]) await write(host, '/etc/keys.json', encryption(keys[0]));
  for (const host of [first, third]) await host.shell('echo word > /etc/loki-password');
  await write(first, 'cluster.json', {
    apiVersion: 'orrery.dev/v1alpha1',
    kind: 'Cluster',
    encryptionProviderConfig: '/etc/keys.json',
    logConfig: { loki: { url: 'http://127.0.0.1:3100', username: 'u', passwordFile: '/etc/loki-password' } },
    without: ['dashboard', 'metrics-server'],
  });
  await cluster.up('--config=cluster.json');
}, 900_000);
afterAll(() => cluster.remove());

it('a join that lacks a file of the specification changes nothing, and succeeds after its advice', async () => {
  const before = await serverList();
  const { exitCode, stderr } = await second.orrery(...(await cluster.invitation('server')));
  expect([exitCode, stderr]).toEqual([1, expect.stringMatching(/\/etc\/loki-password.*install them/)]);
  expect([await serverList(), await second.shell('grep -rl "PRIVATE KEY" .orrery || true')]).toEqual([before, '']);

  await second.shell('echo word > /etc/loki-password');
  for (const host of [second, third]) await cluster.join(host, 'server');
  await cluster.join(worker, 'worker');
  await cluster.untilHealthy();
});

it('a server starts neither without the specification nor under another name', async () => {
  await second.shell('orrery down');
  const dropped = await second.orrery('up', '--reset=config', `--node-ip=${second.address}`);
  expect(dropped.stderr).toContain("needs the cluster's specification");
  expect((await second.orrery('up', '--node-names=node-1')).stderr).toContain('cannot change to node-1');
  await cluster.restart(second);
  await cluster.untilHealthy();
});

it('joined servers reload a new key, keep it through a restart, and their backups say whether they have it', async () => {
  await write(first, '/etc/keys.json', encryption(keys[1], keys[0]));
  await first.shell('orrery down; orrery up');
  await first.kubectl('create', 'secret', 'generic', 'new', '--from-literal=word=treasure');
  expect((await third.orrery('backup', 'lacking')).stderr).toMatch(/do not decrypt \S+\/secrets\/default\/new/);

  await write(second, '/etc/keys.json', encryption(keys[1], keys[0]));
  await write(third, ownCopy, encryption(keys[1], keys[0]));
  const reads = async (host: Host) => Boolean(await host.kubectl('get', 'secret/new', '--request-timeout=5s'));
  for (const host of [second, third]) await eventually(`${host.name} reads the Secret`, () => reads(host));
  await third.shell('orrery down; orrery up');
  expect([await reads(third), await third.orrery('backup', 'whole')]).toMatchObject([true, { stderr: '' }]);
  await cluster.untilHealthy();
});

it('a server that has started a new cluster in an empty directory is named', async () => {
  await third.shell(`orrery down; orrery up --data=empty --node-ip=${third.address}`);
  expect((await first.orrery('status')).stderr).toMatch(/host-3.*it runs a cluster with another CA/);
  await third.shell('orrery down --remove --data=empty');
  await cluster.restart(third);
  await cluster.untilHealthy();
});

it('a backup that is restored on one server is reported, and takes neither the other servers nor the worker', async () => {
  await first.shell('orrery backup saved; orrery down');
  await second.apply(webPod('later', worker.nodeName));
  await second.kubectl('wait', '--for=condition=Ready', '--timeout=90s', 'pod/later');
  const container = () => second.kubectl('get', 'pod/later', '-o=jsonpath={.status.containerStatuses[0].containerID}');
  const before = await container();
  await first.shell('orrery restore saved --data again --same-config; orrery up --data again');

  const status = await second.orrery('status', '--check');
  expect([status.exitCode, status.stderr]).toEqual([1, expect.stringContaining('node-1: it runs another cluster')]);
  expect((await first.orrery('status', '--data=again')).stderr).toContain('a server of another cluster');
  for (const host of [second, worker]) {
    if (host === second) await host.shell('orrery down');
    else await host.shell('kill -9 $(pgrep -f "[o]rrery.*run --data")');
    await cluster.restart(host);
  }
  const connections = `ss -Htn state established dst ${first.address}:6443 | wc -l`;
  // Only the health checks.
  await eventually('the worker has left the copy', async () => Number(await worker.shell(connections)) <= 2);
  const lease = ['get', 'lease', worker.nodeName, '--namespace=kube-node-lease', '-o=jsonpath={.spec.renewTime}'];
  const ofCopy = () => first.kubectl('--kubeconfig=again/kubeconfig', ...lease);
  const [stale, renewed] = [await ofCopy(), await second.kubectl(...lease)];
  await eventually('the worker renews its Lease', async () => (await second.kubectl(...lease)) !== renewed);
  expect([await ofCopy(), await container()]).toEqual([stale, before]);

  succeeded(await first.orrery('down', '--data=again'));
  await cluster.restart(first);
  await cluster.untilHealthy();
  await first.kubectl('get', 'pod/later');
});

it('the worker follows a restored cluster when the other servers are gone', async () => {
  await Promise.all([second, third].map((host) => host.cutPower()));
  await first.shell('orrery down --timeout=5s; orrery up --data again');
  const kubectl = (...args: string[]) => first.kubectl('--kubeconfig=again/kubeconfig', ...args);
  await kubectl(
    'run',
    'restored',
    '--image=orrery.local/hello:1',
    `--overrides={"spec":{"nodeName":"${worker.nodeName}"}}`,
  );
  await kubectl('wait', '--for=condition=Ready', '--timeout=90s', 'pod/restored');
});
