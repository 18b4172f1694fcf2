import { mkdir, rm, statfs, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { machineIp, machineIpv6 } from '@orrery/cluster/basics';
import { inNetwork, type Processes } from '@orrery/runtime';
import type { NodeHost } from '@orrery/service';
import { machineBridge } from '../../host/machine-claim.driver.ts';
import { ipBatch, mustRun } from '../../host/network-commands.ts';

/** What statfs says of a bound namespace file. */
const namespaceFileSystem = 0x6e736673;
/**
 * A node passes traffic to services on over the link that it came from; a redirect would have the sender go past its rules. A search for duplicate
 * IPv6 addresses would hold up each new link.
 */
const firstSettings = `busybox hostname -- "$1"
for links in all default; do echo 0 > /proc/sys/net/ipv4/conf/$links/send_redirects; done
[ ! -d /proc/sys/net/ipv6 ] || echo 0 > /proc/sys/net/ipv6/conf/default/accept_dad`;

/** Makes the node's namespaces. Those of an earlier start stay, because pods may run in them. */
export async function ensureNamespaces(processes: Processes, node: string, host: NodeHost): Promise<void> {
  const { network, uts } = host.namespaces;
  if ((await isBound(network)) && (await isBound(uts))) return;
  await removeNamespaces(processes, host);
  await mkdir(dirname(network), { recursive: true, mode: 0o700 });
  for (const file of [network, uts]) await writeFile(file, '', { mode: 0o600 });
  await mustRun(processes, ['unshare', `--net=${network}`, `--uts=${uts}`, 'sh', '-ec', firstSettings, 'sh', node]);
}

/** Plugs the node into the machine's bridge, as its `eth0`. */
export async function connectNode(processes: Processes, { address, ipv6Address, namespaces }: NodeHost): Promise<void> {
  // By its number, because an interface name has at most 15 characters.
  const port = `orrery-node-${address.split('.').at(-1)}`;
  if (!(await ipOnNode(processes, namespaces.network, 'link', 'show', 'eth0'))) {
    // A namespace that nobody has removed may still hold the name.
    await processes.run('ip', ['link', 'del', port]);
    await mustRun(processes, [
      'ip',
      'link',
      'add',
      port,
      'type',
      'veth',
      'peer',
      'name',
      'eth0',
      'netns',
      namespaces.network,
    ]);
  }
  await mustRun(processes, ['ip', 'link', 'set', port, 'master', machineBridge, 'up']);
  await ipBatch(
    processes,
    [
      'link set lo up',
      `address replace ${address}/24 dev eth0`,
      'link set eth0 up',
      `route replace default via ${machineIp}`,
      ...(ipv6Address
        ? [`address replace ${ipv6Address}/64 dev eth0 nodad`, `route replace ::/0 via ${machineIpv6}`]
        : []),
    ],
    inNetwork(namespaces.network),
  );
}

/** The node's links, routes and rules end with its namespaces. May be repeated. */
export async function removeNamespaces(processes: Processes, { namespaces }: NodeHost): Promise<void> {
  // The kernel would take the machine's end of the link away only some time later.
  if (await isBound(namespaces.network)) await ipOnNode(processes, namespaces.network, 'link', 'del', 'eth0');
  for (const file of Object.values(namespaces)) {
    if (await isBound(file)) await mustRun(processes, ['umount', '--lazy', file]);
    await rm(file, { force: true });
  }
}

/** Whether the command succeeded. */
async function ipOnNode(processes: Processes, namespace: string, ...words: string[]): Promise<boolean> {
  const [program = '', ...args] = [...inNetwork(namespace), 'ip', ...words];
  return (await processes.run(program, args)).exitCode === 0;
}

async function isBound(file: string): Promise<boolean> {
  return (await statfs(file).catch(() => undefined))?.type === namespaceFileSystem;
}
