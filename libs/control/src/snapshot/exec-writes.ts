import type { statev1 } from '@orrery/proto';
import { execWritesFolders, isPlainUid } from '@orrery/service';
import type { ControlledCluster } from '../cluster/controlled-cluster.ts';
import { noChange } from './node-changes.ts';
import type { RestorePlan } from './plan-restore.ts';
import type { Snapshot } from './snapshot-file.ts';

const { current, restored } = execWritesFolders;

/** Reads from the runtimes' disks, so that a stopped node counts too. */
export async function readExecWrites(cluster: ControlledCluster): Promise<Pick<Snapshot, 'execWrites'>> {
  const pods = new Map<string, statev1.PodExecWrites>();
  for (const { node, disk } of runtimeDisks(cluster))
    for (const folder of [restored, current])
      for (const podUid of (await disk.list(folder)).filter(isPlainUid)) {
        const writes = await disk.readFile(`${folder}/${podUid}`);
        if (writes) pods.set(podUid, { node, podUid, writes });
      }
  return pods.size > 0 ? { execWrites: { pods: [...pods.values()] } } : {};
}

/** While no kubelet sets up pods. */
export async function installExecWrites(cluster: ControlledCluster, snapshot: Snapshot): Promise<void> {
  const installs = runtimeDisks(cluster).map(async ({ node, disk }) => {
    for (const folder of [restored, current]) await disk.remove(folder);
    for (const { podUid, writes } of execWritesOn(node, snapshot))
      await disk.writeFile(`${restored}/${podUid}`, writes);
  });
  await Promise.all(installs);
}

/** A pod that is to get files is set up again, even if it has none now. */
export function withExecWrites(plan: RestorePlan, { execWrites }: Snapshot): RestorePlan {
  const nodes = new Map(plan.nodes);
  for (const { node, podUid } of execWrites?.pods ?? []) {
    const change = nodes.get(node) ?? noChange();
    nodes.set(node, { ...change, podUids: new Set([...change.podUids, podUid]) });
  }
  return { ...plan, nodes };
}

function execWritesOn(node: string, { execWrites }: Snapshot): statev1.PodExecWrites[] {
  return execWrites?.pods.filter((pod) => pod.node === node && isPlainUid(pod.podUid)) ?? [];
}

function runtimeDisks(cluster: ControlledCluster) {
  const runtimes = cluster.units().filter(({ service }) => service === 'container-runtime');
  return runtimes.map(({ instance, unit }) => ({ node: instance, disk: cluster.diskOf(unit) }));
}
