/**
 * @needs go, haproxy, curl, mkfs.ext4, losetup, perl
 * @ordered
 */
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { isLong } from '../../tools/test/variations.ts';
import { claim, claimed, podWith } from '../node/volumes/volume-objects.ts';
import { eventually } from '../support/eventually.ts';
import type { Outcome } from '../support/orrery-command.ts';
import { webPod } from '../support/web.fixture.ts';
import { commandCases } from './cases/command.cases.ts';
import { networkCases } from './cases/network.cases.ts';
import { workerCases } from './cases/worker.cases.ts';
import type { Host } from './harness/host.ts';
import { HostCluster } from './harness/host-cluster.ts';
import { HostNetwork } from './harness/host-network.ts';
import { Load } from './load/load.ts';

jest.setTimeout(240_000);
/** Go may first have to compile nats-server. */
const startTimeoutMs = 900_000;
/** The long tier runs the clients at their own pace. */
const loadIntervalMs = isLong() ? 0 : 400;

const network = new HostNetwork(3);
const [first, second, third] = [network.host(1), network.host(2), network.host(3)];
const { client } = network;
const cluster = new HostCluster(network);
const load = new Load(cluster);

function errorOf({ exitCode, stdout, stderr }: Outcome): string {
  if (exitCode === 0) throw new Error(`the command succeeded: ${stdout}`);
  return stderr;
}

const untilShutDown = (host: Host) =>
  eventually(
    `${host.name} has shut down`,
    async () => !/node|nats-server|runc|httpd/.test(await host.shell('ps -eo exe')),
  );

/** Runs a pod that has written `volume/part/table` in the host's home directory, through a local PV and a `subPath`. */
async function mountLocalVolume(host: Host): Promise<void> {
  const path = await host.shell('mkdir volume; realpath volume');
  const hostname = { key: 'kubernetes.io/hostname', operator: 'In', values: [host.nodeName] };
  const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions: [hostname] }] } };
  const spec = { local: { path }, nodeAffinity, capacity: { storage: '16Mi' }, accessModes: ['ReadWriteOnce'] };
  const volumeMounts = [{ name: 'data', mountPath: '/data', subPath: 'part' }];
  await client.apply(
    { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'retained' }, spec },
    claim('retained', { storageClassName: '', volumeName: 'retained' }),
    podWith('retained', claimed('retained'), {}, { volumeMounts }),
  );
  await client.kubectl('wait', '--for=condition=Ready', 'pod/retained', '--timeout=120s');
  await client.inPod('retained', 'echo rows > /data/table');
}

const mountsOfCluster = (host: Host) =>
  host.shell('cut -d" " -f5 /proc/self/mountinfo | grep -F "$1/" || true', host.data);

/** Runs the command that `orrery host remove` has printed. */
async function deleteAsAdvised(host: Host, { stdout }: Outcome): Promise<void> {
  await host.shell(/orrery down.*/.exec(stdout)?.[0] ?? 'false');
  expect(await host.shell('ls -A')).not.toContain('.orrery');
}

let failedStep: string | undefined;

/** After a step has failed, the later ones fail at once instead of waiting for a cluster that is not there. */
function step(title: string, take: () => Promise<void>): void {
  it(title, async () => {
    if (failedStep !== undefined) throw new Error(`not run, because this failed: ${failedStep}`);
    failedStep = title;
    await take();
    failedStep = undefined;
  });
}

beforeAll(async () => {
  await network.start();
  await cluster.up(load.prepare());
  await load.startWritesAndEvents(loadIntervalMs);
}, startTimeoutMs);
afterAll(() => cluster.remove());

describe('orrery join --control-plane explains', () => {
  let invitation: string[];
  let expired: string[];
  const attempt = async (...args: string[]) => errorOf(await second.orrery(...args));

  beforeAll(async () => {
    [invitation, expired] = await Promise.all([cluster.invitation('server'), cluster.invitation('server', '--ttl=1s')]);
  });

  it("a worker's token, which gets no keys", async () => {
    expect(await attempt(...(await cluster.invitation('worker')), '--control-plane')).toContain(
      'token create --control-plane',
    );
    expect(await second.shell('find . -name certificates.json')).toBe('');
  });

  it('a wrong token', async () => {
    expect(await attempt(...invitation, '--token=abcdef.0123456789abcdef')).toMatch(
      /unknown or has expired.*token create/s,
    );
  });

  it('a duplicate name [long]', async () => {
    expect(await attempt(...invitation, `--node-name=${first.nodeName}`)).toMatch(/node-1 already.*--node-name/s);
  });

  it('a closed port [long]', async () => {
    const rule = 'INPUT -i eth0 -p tcp --dport 6451 -j REJECT';
    await first.shell(`iptables -I ${rule}`);
    expect(await attempt(...invitation).finally(() => first.shell(`iptables -D ${rule}`))).toMatch(/6451.*firewall/s);
  });

  it('an expired token [long]', async () => {
    expect(await attempt(...expired)).toMatch(/has expired.*token create/s);
  });

  // The distribution's own may be recent enough.
  it("a nats-server with Debian 12's version [long]", async () => {
    await second.shell(
      'mkdir old; printf "#!/bin/sh\\necho nats-server: v2.9.10\\n" > old/nats-server; chmod +x old/*',
    );
    const outcome = await second.run(['sh', '-c', 'PATH=$HOME/old:$PATH orrery "$@"', 'sh', ...invitation]);
    expect(errorOf(outcome)).toMatch(/2\.9\.10.*2\.10/s);
  });
});

step('grows to two servers and a worker, under writes through HAProxy and events', async () => {
  await cluster.join(second, 'server');
  await cluster.join(third, 'worker');
  await Promise.all([cluster.untilHealthy(), load.untilSteady()]);
});

describe('with two servers and a worker', () => {
  beforeAll(() => expect(failedStep).toBeUndefined());
  const hosts = { first, second, worker: third, client };
  describe('commands', () => commandCases(hosts));
  describe('the worker', () => workerCases(hosts));
  describe('the network', () => networkCases(hosts));
});

step('a worker that lost power runs its new pod again, with --foreground until it is removed', async () => {
  const isServing = async () => (await client.inPod('survivor', 'wget -qO- 127.0.0.1:8080')) === 'survivor';
  // No other pod has this image, so its layers are unpacked just before the power cut.
  await client.apply(webPod('survivor', third.nodeName, {}, { image: 'orrery.local/hello:2' }));
  await eventually('the pod serves', isServing);
  await third.cutPower();
  await third.boot();
  const foreground = third.run(['orrery', 'join', `${first.address}:6443`, '--foreground'], '', 200_000);
  const served = eventually('the pod serves again', isServing);
  expect(await Promise.race([foreground, served])).toBeUndefined();
  await mountLocalVolume(third);

  const removal = await cluster.removeHost(third);

  expect(await mountsOfCluster(third)).toBe('');
  expect(await third.shell('ps -eo comm')).not.toMatch(/httpd|sleep/);
  await deleteAsAdvised(third, removal);
  expect(await third.shell('cat volume/part/table')).toBe('rows');
  expect(await foreground).toMatchObject({ exitCode: 0 });
  await untilShutDown(third);
});

step('grows to three servers', async () => {
  await third.replace();
  await cluster.join(third, 'server');
  await cluster.untilHealthy();
});

step('takes writes and events, and calls a webhook, after the first server has lost power', async () => {
  await first.cutPower();
  await load.untilSteady(first);
  expect(await load.webhookHostOf(second)).toBe(second.name);
});

step('refuses to remove a server that the quorum needs', async () => {
  expect(errorOf(await second.orrery('host', 'remove', third.nodeName))).toContain('quorum');
});

step('shrinks to one server, by removing a dead one and a live one', async () => {
  expect((await cluster.removeHost(first)).stderr).toContain('may still have containers and mounted volumes');
  const stray = `${second.data}/nodes/stray`;
  await second.shell('mkdir "$1"; mount -t tmpfs tmpfs "$1"', stray);
  const removal = await cluster.removeHost(second, { hasLeftovers: true });
  expect([errorOf(removal), await mountsOfCluster(second)]).toEqual([expect.stringContaining(stray), stray]);
  await second.shell('umount "$1"', stray);
  await deleteAsAdvised(second, removal);
  await Promise.all([untilShutDown(second), cluster.untilHealthy(), load.untilSteady()]);
});

step(
  'has every acknowledged write and event on the last server, in the long tier after a reset of the quorum',
  async () => {
    if (isLong()) await third.shell('orrery down; orrery host reset-quorum; orrery up');
    expect(cluster.servers.map(({ name }) => name)).toEqual([third.name]);
    await load.verify();
    await load.verifyStream();
  },
);
