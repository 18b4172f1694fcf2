import { ensureJumps, IptablesPacketFilter, type Jump, removeChains } from '@orrery/packet-filter';
import { IpNodeNetwork } from '@orrery/pod-network';
import type { Disk, Processes } from '@orrery/runtime';
import { nodeCidr } from '../cluster-plan/node-hosts.ts';
import { machineBridge } from './machine-claim.driver.ts';

const chain = 'ORRERY-NODES';
const rule = ['-m', 'comment', '--comment', 'orrery node traffic', '-j', chain];
const jumps: readonly Jump[] = [
  { table: 'filter', chain: 'FORWARD', rule },
  { table: 'nat', chain: 'POSTROUTING', rule },
];
const rules = `*filter
:${chain} - [0:0]
-A ${chain} -i ${machineBridge} -j ACCEPT
-A ${chain} -o ${machineBridge} -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
COMMIT
*nat
:${chain} - [0:0]
-A ${chain} -o lo -j RETURN
-A ${chain} -s ${nodeCidr} ! -o ${machineBridge} -j MASQUERADE
COMMIT
`;

const forwarding = 'net/ipv4/ip_forward';
/** In the data folder: the parameter's value before the first start. */
const forwardingFile = 'run/ip-forward';

/** Lets nodes reach each other whatever the machine's policy for forwarding is, and other machines with this one's address. */
export async function openUplink(processes: Processes, dataFolder: Disk): Promise<void> {
  const filter = new IptablesPacketFilter(processes);
  await filter.restore(rules);
  await ensureJumps(filter, jumps);
  const before = await new IpNodeNetwork(processes).setParameter(forwarding, '1');
  if (!(await dataFolder.readFile(forwardingFile))) await dataFolder.writeFile(forwardingFile, Buffer.from(before));
}

/** Undoes `openUplink`. May be repeated. */
export async function closeUplink(processes: Processes, dataFolder: Disk): Promise<void> {
  const filter = new IptablesPacketFilter(processes);
  for (const jump of jumps) await filter.removeJump(jump);
  await removeChains(filter, ['filter', 'nat'], (name) => name === chain);
  const before = await dataFolder.readFile(forwardingFile);
  if (!before) return;
  await new IpNodeNetwork(processes).setParameter(forwarding, Buffer.from(before).toString());
  await dataFolder.remove(forwardingFile);
}
