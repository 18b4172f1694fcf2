import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterLayout } from '@orrery/cluster/basics';
import { HostVolumes } from '@orrery/kubelet/host-volumes';
import { nodesOf } from '../data-directory/cluster-record.ts';
import { hostChecks } from '../host/host-checks.ts';
import { hostFacts } from '../host/host-facts.driver.ts';
import type { ResolvedOptions } from '../options/up-options.ts';

/** Names of host checks. */
const neededToClean = ['linux', 'root', 'capabilities', 'runc', 'iptables', 'ip', 'mount'];

/** Removes the containers, mounts and network of stopped nodes. Where this process cannot, the result says what may be left and how to remove it. */
export async function removeNodes(layout: ClusterLayout, last: ResolvedOptions): Promise<string | undefined> {
  const { root } = layout;
  // All that has gone with its namespaces.
  if (last.rootless) return undefined;
  if (last.containers === 'runc') {
    const obstacle = hostChecks(hostFacts(root)).find(({ name, ok }) => !ok && neededToClean.includes(name));
    if (obstacle) {
      // A start that failed before its nodes made no containers, and a complete `down` removes `run`.
      const mayBeLeft = ['nodes', 'run'].every((name) => existsSync(join(root, name)));
      const fix = obstacle.name === 'root' ? 'run it with sudo' : obstacle.fix;
      return mayBeLeft ? `containers and network rules may be left, because ${obstacle.detail}: ${fix}` : undefined;
    }
    // Loaded where it is needed: it brings whole services along.
    const leftovers = await (await import('./clean-machine.driver.ts')).cleanMachine(layout);
    if (leftovers) return leftovers;
  }
  for (const node of nodesOf(last)) await new HostVolumes().unmount(layout.node(node).pods);
  return undefined;
}
