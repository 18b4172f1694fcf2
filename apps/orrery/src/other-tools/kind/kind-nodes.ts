import { dnsSubdomainErrors, labelValueErrors, qualifiedNameErrors } from '@orrery/api/objects';
import { KindError } from './kind-call.ts';
import type { KindConfig } from './kind-config.ts';
import { patchedLabels } from './kubeadm-patches.ts';

export const controlPlaneKey = 'node-role.kubernetes.io/control-plane';

export interface KindNode {
  readonly name: string;
  readonly role: string;
  readonly labels: Readonly<Record<string, string>>;
  /** With `NoSchedule` for the control plane role. */
  readonly isTainted: boolean;
  readonly extraMounts?: unknown[] | undefined;
  readonly extraPortMappings?: unknown[] | undefined;
}

/** The nodes as kind and kubeadm name, label and taint them. The control plane comes first, where Orrery shows its services. Throws `KindError`. */
export function kindNodes(cluster: string, config: KindConfig): KindNode[] {
  const { nodes = [{}], kubeadmConfigPatches: common = [] } = config;
  const counts = new Map<string, number>();
  const all = nodes.map(
    ({ role = 'control-plane', labels, extraMounts, extraPortMappings, kubeadmConfigPatches = [] }, index) => {
      const count = (counts.get(role) ?? 0) + 1;
      counts.set(role, count);
      const isTainted = role === 'control-plane' && nodes.length > 1;
      const node = {
        name: `${cluster}-${role}${count > 1 ? count : ''}`,
        role,
        isTainted,
        extraMounts,
        extraPortMappings,
        labels: {
          ...labels,
          ...patchedLabels([...common, ...kubeadmConfigPatches], kubeadmKind(config, index)),
          ...(role === 'control-plane' && { [controlPlaneKey]: '' }),
          ...(isTainted && { 'node.kubernetes.io/exclude-from-external-load-balancers': '' }),
        },
      };
      const [error] = errorsOf(node);
      if (error !== undefined) throw new KindError(`invalid configuration for node ${index}: ${error}`);
      return node;
    },
  );
  if (!counts.has('control-plane')) throw new KindError('must have at least one control-plane node');
  return all.toSorted((one, other) => one.role.localeCompare(other.role));
}

/** Of the kubeadm configuration that registers the config's node with this index. */
export function kubeadmKind({ nodes = [{}] }: KindConfig, index: number): string {
  const first = nodes.findIndex(({ role = 'control-plane' }) => role === 'control-plane');
  return index === first ? 'InitConfiguration' : 'JoinConfiguration';
}

function errorsOf({ name, role, labels }: KindNode): string[] {
  if (role !== 'control-plane' && role !== 'worker') return [`"${role}" is not a valid node role`];
  return [
    // The name is also the value of kubernetes.io/hostname.
    ...[...dnsSubdomainErrors(name), ...labelValueErrors(name)].map((error) => `name "${name}": ${error}`),
    ...Object.entries(labels).flatMap(([key, value]) =>
      [...qualifiedNameErrors(key), ...labelValueErrors(value)].map((error) => `label ${key}=${value}: ${error}`),
    ),
  ];
}
