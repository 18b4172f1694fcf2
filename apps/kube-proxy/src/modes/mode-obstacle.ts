import type { StreamingProcesses } from '@orrery/runtime';
import type { ProxyMode } from '@orrery/service';
import { NodePrograms, notInstalled } from '../node-programs/node-programs.ts';

const nftables = { probe: ['nft', 'list', 'tables'], debian: 'nftables', kernel: 'nftables (the module nf_tables)' };
const ipvs = { probe: ['ipvsadm', '--list', '--timeout'], debian: 'ipvsadm', kernel: 'IPVS (the module ip_vs)' };
/** Beyond iptables, which every node needs. */
const needs = { iptables: [], userspace: [], nftables: [nftables], ipvs: [ipvs, nftables] };

/** Why this machine cannot run a mode; `undefined` where it can. */
export async function proxyModeObstacle(mode: ProxyMode, processes: StreamingProcesses): Promise<string | undefined> {
  for (const { probe, debian, kernel } of needs[mode]) {
    const { exitCode, stderr } = await new NodePrograms(processes).attempt(probe);
    if (exitCode === notInstalled)
      return `the proxy mode ${mode} needs the program ${probe[0]}: install the package ${debian}`;
    if (exitCode !== 0)
      return `the proxy mode ${mode} needs a kernel with ${kernel}, and root; choose another mode. ${probe[0]} says: ${stderr.trim().replaceAll('\n', ' ')}`;
  }
  return undefined;
}
