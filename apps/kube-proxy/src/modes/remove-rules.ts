import { type IpFamily, IptablesPacketFilter, ipFamilies } from '@orrery/packet-filter';
import type { StreamingProcesses } from '@orrery/runtime';
import type { ProxyMode } from '@orrery/service';
import { releaseAddresses } from '../announcements/held-addresses.ts';
import { ipvsDevice, nftTable } from '../data-plane/kernel-names.ts';
import { cleanupKubeProxy } from '../iptables-rules/iptables-plane.ts';
import { NodePrograms } from '../node-programs/node-programs.ts';

/** The tool whose rules a mode writes. */
const tools = { iptables: 'iptables', userspace: 'iptables', nftables: 'nft', ipvs: 'nft' };

/** Takes away what kube-proxy has left in a network, in whichever mode. `prefix`: a command that runs its arguments there. */
export async function removeServiceRules(processes: StreamingProcesses, prefix: readonly string[] = []): Promise<void> {
  const programs = new NodePrograms(processes, prefix);
  await releaseAddresses(programs);
  await removeOtherRules(programs);
}

/** Takes away the rules of all modes and families but the `kept` ones. A tool that is not installed has left none. */
export async function removeOtherRules(
  programs: NodePrograms,
  kept?: { readonly mode: ProxyMode; readonly families: readonly IpFamily[] },
): Promise<void> {
  const succeeds = async (...command: string[]) => (await programs.attempt(command)).exitCode === 0;
  for (const family of ipFamilies) {
    const keptTool = kept?.families.includes(family) ? tools[kept.mode] : undefined;
    if (keptTool !== 'nft') await programs.attempt(['nft', `delete table ${nftTable(family)}`]);
    const iptables = family === 'IPv4' ? 'iptables' : 'ip6tables';
    const has = (table: string) => succeeds(iptables, '--wait', '5', '-t', table, '-S', 'KUBE-SERVICES');
    if (keptTool !== 'iptables' && ((await has('filter')) || (await has('nat'))))
      await cleanupKubeProxy(new IptablesPacketFilter(programs.processes, programs.prefix, family));
  }
  if (kept?.mode === 'ipvs' || !(await succeeds('ip', 'link', 'show', ipvsDevice))) return;
  await programs.output(['ipvsadm', '--clear']);
  await programs.output(['ip', 'link', 'del', ipvsDevice]);
}
