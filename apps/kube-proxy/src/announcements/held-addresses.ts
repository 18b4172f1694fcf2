import { covers, rangesOf } from '@orrery/api/routing';
import type { NodePrograms } from '../node-programs/node-programs.ts';

/** The kernel removes an address that is not renewed, so a killed process leaves none behind. */
const lifetimeSeconds = 10;
/** Marks our addresses among the host's. They have no route, so it has no other effect. */
const metric = 79;

/** As `ip -json address` prints it. */
interface ShownLink {
  readonly ifname: string;
  readonly addr_info?: readonly {
    readonly local: string;
    readonly prefixlen: number;
    readonly scope: string;
    readonly metric?: number;
  }[];
}

/** The link whose subnet contains `cidr`. */
export async function linkOf(programs: NodePrograms, cidr: string): Promise<string | undefined> {
  return (await links(programs)).find(({ addr_info = [] }) => {
    const subnets = addr_info.flatMap(({ local, prefixlen }) => rangesOf(`${local}/${prefixlen}`));
    return rangesOf(cidr).every((range) => covers(subnets, range));
  })?.ifname;
}

/** Adds or renews addresses. With the scope `link`, masquerading never chooses them as a source. */
export function holdAddresses(
  programs: NodePrograms,
  link: string,
  ips: readonly string[],
  sendsArp: boolean,
): Promise<unknown> {
  const options = `scope link metric ${metric} noprefixroute valid_lft ${lifetimeSeconds} preferred_lft ${lifetimeSeconds}`;
  const lines = ips.flatMap((ip) => [
    `address replace ${ip}/32 dev ${link} ${options}\n`,
    // Node has no raw sockets. The kernel's three probes for its own address, sent to everybody, are gratuitous ARP requests.
    ...(sendsArp ? [`neighbour replace ${ip} dev ${link} lladdr ff:ff:ff:ff:ff:ff nud probe\n`] : []),
  ]);
  return programs.output(['ip', '-batch', '-'], lines.join(''));
}

/** Removes all but the `kept` addresses, also those of an earlier process. */
export async function releaseAddresses(programs: NodePrograms, kept: readonly string[] = []): Promise<void> {
  for (const { ifname, addr_info = [] } of await links(programs)) {
    const ours = addr_info.filter((one) => one.metric === metric && one.scope === 'link' && one.prefixlen === 32);
    const lines = ours
      .filter(({ local }) => !kept.includes(local))
      .map(({ local }) => `neighbour del ${local} dev ${ifname}\naddress del ${local}/32 dev ${ifname}\n`);
    // Either may have expired.
    if (lines.length > 0) await programs.attempt(['ip', '-force', '-batch', '-'], lines.join(''));
  }
}

async function links(programs: NodePrograms): Promise<ShownLink[]> {
  return JSON.parse((await programs.attempt(['ip', '-4', '-json', 'address'])).stdout || '[]');
}
