/** @needs go, curl, mkfs.ext4, losetup, perl, nft */
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { doctorCluster, failuresOf } from '../support/doctor-cluster.ts';
import { succeeded } from '../support/orrery-command.ts';
import { startFirewall } from './harness/firewalls.ts';
import { HostNetwork, loadBalancerCidr } from './harness/host-network.ts';

jest.setTimeout(900_000);

let network: HostNetwork;

/** As on a cloud network: the switch drops every IP packet with a pod's address, and those that `rules` drop. */
const filterOnSwitch = (...rules: string[]) =>
  network.networkSwitch.shell(
    'nft "$1"',
    [
      'add table bridge cloud; add chain bridge cloud filter { type filter hook forward priority 0; }',
      ...['ip saddr != 198.18.0.0/24 drop', ...rules].map((rule) => `add rule bridge cloud filter ${rule}`),
    ].join('; '),
  );

/** Two servers and a worker, with the defaults of `orrery init`. */
async function build(): Promise<void> {
  const first = network.host(1);
  await first.shell(`orrery init; orrery up --node-ip=${first.address} --load-balancer-cidr=${loadBalancerCidr}`);
  await network.host(2).shell(await first.shell('orrery token create --control-plane'));
  await network.host(3).shell(await first.shell('orrery token create'));
}

async function problems(): Promise<unknown[]> {
  const report = await doctorCluster(network.host(2));
  const { exitCode, stderr } = await network.host(2).orrery('status', '--check', '--all');
  return [...failuresOf(report), ...(report.complete ? [] : ['incomplete']), ...(exitCode === 0 ? [] : [stderr])];
}

beforeEach(async () => {
  network = new HostNetwork(3);
  await network.start();
});
afterEach(() => network.remove());

it.each(['firewalld', 'ufw', 'iptables'] as const)(
  'the rules that doctor prints for %s admit tunneled and routed pod traffic, and no other host',
  async (firewall) => {
    await filterOnSwitch();
    for (const host of network.hosts) {
      await startFirewall(host, firewall);
      const { name, command } = JSON.parse(succeeded(await host.orrery('doctor', '--json'))).firewall;
      expect(name).toBe(firewall);
      await host.shell(`HOSTS=$1; ${command}`, network.hosts.map(({ address }) => address).join(' '));
    }
    await build();
    expect(await problems()).toEqual([]);
    const request = ['curl', '-ks', '--max-time', '2', `https://${network.host(1).address}:6443/livez`];
    const [member, stranger] = await Promise.all([network.host(3), network.client].map((host) => host.run(request)));
    expect([member?.stdout, stranger?.stdout]).toEqual(['ok', '']);

    await network.networkSwitch.shell('nft delete table bridge cloud');
    await network
      .host(1)
      .shell(`printf 'podTraffic: routed\\nloadBalancerCidr: ${loadBalancerCidr}\\n' >> orrery.yaml`);
    succeeded(await network.host(1).orrery('upgrade', '--all-hosts', '--config=orrery.yaml'));
    for (const host of network.hosts) expect(await host.shell('ip route')).toMatch(/via 198\.18\.0\.[1-3] dev eth0/);
    expect(await problems()).toEqual([]);
  },
);

it('a security group needs only the ports of SECURITY.md', async () => {
  const [tcp, udp] = ['{ 6443, 6451-6453, 6460-6499, 10250 }', '{ 4789, 6460-6499 }'];
  const allowed = ['sport', 'dport'].flatMap((end) => [`tcp ${end} ${tcp} accept`, `udp ${end} ${udp} accept`]);
  await filterOnSwitch(...allowed, 'ether type ip drop');
  await build();
  expect(await problems()).toEqual([]);
});
