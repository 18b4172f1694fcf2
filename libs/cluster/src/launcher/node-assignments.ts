import { Node } from '@orrery/api/objects';
import { enabledControllers, firstPodCidrs, ttlAnnotations } from '@orrery/controller-manager';
import type { NodeAssignment } from '@orrery/kubelet';
import type { Host } from '@orrery/runtime';
import { Manager } from '@orrery/service';
import type { LauncherAccess } from './service-discovery.ts';

/** What the controller manager would assign to `nodes`, by name. Empty unless the cluster has no Node yet, and only its kubelets can create one. */
export async function nodeAssignments(
  nodes: readonly string[],
  launcher: LauncherAccess,
  host: Host,
): Promise<Map<string, NodeAssignment>> {
  const { plans } = launcher;
  const manager = plans.find((plan) => plan.service === 'controller-manager');
  if (!manager || plans.some(({ definition }) => definition) || (await hasNodes(launcher, host))) return new Map();
  const { controllers, clusterCidr } = manager.settings;
  const enabled = enabledControllers(controllers, manager.settings);
  if (!enabled.includes('node-ipam-controller') || !enabled.includes('node-lifecycle-controller')) return new Map();
  const annotations = enabled.includes('ttl-controller') ? ttlAnnotations(nodes.length) : {};
  const assigned = firstPodCidrs(clusterCidr, nodes.length);
  return new Map(assigned.map((podCidrs, index) => [nodes[index] as string, { podCidrs, annotations }]));
}

async function hasNodes({ connect, subjects }: LauncherAccess, host: Host): Promise<boolean> {
  const bus = await connect();
  try {
    const { api } = new Manager({ bus, subjects, host, instance: 'launcher' }, { user: 'system:admin' }).cluster;
    return (await api.list(Node, { limit: 1 })).items.length > 0;
  } finally {
    await bus.close();
  }
}
