/**
 * @needs go, curl, mkfs.ext4, losetup, perl, nft
 * @ordered
 */
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { doctorCluster, doctorNamespaces, failuresOf, fixOf } from '../support/doctor-cluster.ts';
import { eventually } from '../support/eventually.ts';
import { succeeded } from '../support/orrery-command.ts';
import { closeInput, retried } from '../support/test-machine.ts';
import { HostNetwork } from './harness/host-network.ts';

jest.setTimeout(240_000);

const network = new HostNetwork(2);
const [server, worker] = [network.host(1), network.host(2)];
const rejoin = `orrery join ${server.address}:6443`;
const onBoth = (script: string) => Promise.all([server, worker].map((host) => host.shell(script)));
const works = { exitCode: 0, ok: true, complete: true };
const bothWays = (step: string, cause: string) => [`${step} host-2>node-1 ${cause}`, `${step} node-1>host-2 ${cause}`];

/** Replaces the rule by which the switch drops frames. */
const dropOnSwitch = (match: string) =>
  network.networkSwitch.shell(
    'nft "$1"',
    `add table bridge cloud; flush table bridge cloud
    add chain bridge cloud filter { type filter hook forward priority 0; }; add rule bridge cloud filter ${match} drop`,
  );

/** `first` runs in each host's shell before its start. */
async function restart(first: string): Promise<void> {
  await worker.shell('orrery down');
  await server.shell(`orrery down; ${first}; orrery up`);
  await worker.shell(`${first}; ${rejoin}`);
}

beforeAll(async () => {
  await network.start();
  await server.up(`--node-ip=${server.address}`, '--pod-traffic=routed');
  const [, ...invitation] = succeeded(await server.orrery('token', 'create'))
    .trim()
    .split(' ');
  succeeded(await worker.orrery(...invitation));
}, 900_000);
afterAll(() => network.remove());

describe('runs', () => {
  it('pass side by side, also on a cordoned and tainted node, and leave nothing', async () => {
    await server.shell('kubectl cordon host-2; kubectl taint node host-2 dedicated=yes:NoExecute');
    expect(await Promise.all([doctorCluster(server), doctorCluster(server)])).toMatchObject([works, works]);
    expect(await doctorNamespaces(server)).toBe('');
    await server.shell(retried('! kubectl -n kube-system get service orrery-ingress'));
    expect((await worker.orrery('doctor', '--cluster')).stderr).toContain('on a server');
  });

  const signalled = (signal: string) =>
    server.shell(`set -m; orrery doctor --cluster 2>&1 &
      ${retried('kubectl get pods -A -l name=server-1 2>&1 | grep -q Running')}; kill -${signal} -- -$!; wait $! || echo "exit $?"`);

  it('remove their objects after Ctrl-C', async () => {
    expect(await signalled('INT')).toMatch(/interrupted; the test objects are gone\nexit 1$/);
    expect(await doctorNamespaces(server)).toBe('');
    expect((await onBoth('ps -eo args')).join()).not.toContain('httpd');
  });

  it('remove the objects of a killed run', async () => {
    await signalled('KILL');
    expect(await doctorNamespaces(server)).not.toBe('');
    expect(await doctorCluster(server)).toMatchObject(works);
    expect(await doctorNamespaces(server)).toBe('');
  });
});

describe('a firewall', () => {
  const rejection = 'FORWARD -i eth0 -m conntrack --ctstate NEW -j REJECT --reject-with icmp-admin-prohibited';
  const numberedPorts = 'iptables -A INPUT -p tcp -m multiport --dports 6443,6451:6453,10250 -j ACCEPT';
  afterAll(() => onBoth(`iptables -P INPUT ACCEPT; iptables -D ${rejection}`));

  it('that rejects forwarded traffic and drops INPUT is named, and the printed rules cure it', async () => {
    await onBoth(`${numberedPorts}; ${closeInput}; iptables -I ${rejection}`);
    const report = await doctorCluster(server);
    expect(report.exitCode).toBe(1);
    expect(failuresOf(report, 'pods')).toEqual(bothWays('pods', 'forwarding-rejected'));
    expect(failuresOf(report, 'dns')).toEqual(['dns host-2> input-blocked', 'dns host-2>node-1 input-blocked']);
    expect(failuresOf(report, 'api')).toEqual([]);

    await onBoth(fixOf(report, 'input-blocked', 'iptables'));
    expect(await doctorCluster(server)).toMatchObject(works);
  });
});

describe('a network', () => {
  it("that drops pods' source addresses is named, and the tunnel cures it", async () => {
    await dropOnSwitch('ip saddr != 198.18.0.0/24');
    const report = await doctorCluster(server);
    expect(report.exitCode).toBe(1);
    expect(failuresOf(report, 'pods')).toEqual(bothWays('pods', 'pod-traffic-dropped'));
    expect(report.cures.map(({ cause }) => cause)).toEqual(['pod-traffic-dropped']);

    await server.shell(fixOf(report, 'pod-traffic-dropped', 'tunnel'));
    await worker.shell(`orrery down; ${rejoin}`);
    expect(await doctorCluster(server)).toMatchObject(works);
  });

  it('that drops large packets of the tunnel is named, and the printed MTU cures it', async () => {
    // The switch is to see the packets of a real cable, and not bursts.
    await onBoth('ip link set eth0 gso_max_segs 1');
    await dropOnSwitch('udp dport 4789 ip length > 1400');
    const report = await doctorCluster(server);
    expect(failuresOf(report)).toEqual(bothWays('packets', 'mtu'));
    const command = fixOf(report, 'mtu', 'MTU');
    expect(command).toBe('ip link set LINK mtu 1350');

    await restart(command.replace('LINK', 'eth0'));
    expect(await doctorCluster(server)).toMatchObject(works);
  });
});

it('a node that is not Ready is reported as untested', async () => {
  await worker.cutPower();
  const status = ['get', 'node', 'host-2', '-o=jsonpath={.status.conditions[?(@.type=="Ready")].status}'];
  await eventually('the node is not Ready', async () => (await server.kubectl(...status)) !== 'True');
  const report = await doctorCluster(server);
  expect(report).toMatchObject({ exitCode: 0, complete: false });
  expect(report.checks.filter(({ state }) => state !== 'passed')).toMatchObject([
    { from: 'host-2', state: 'untested' },
  ]);
});
