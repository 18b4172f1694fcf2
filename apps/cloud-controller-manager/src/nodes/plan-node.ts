import type { Node, NodeAddress } from '@orrery/api/objects';
import type { Instance } from '../cloud.ts';

const uninitializedTaint = 'node.cloudprovider.kubernetes.io/uninitialized';
const shutdownTaint = 'node.cloudprovider.kubernetes.io/shutdown';
/** The kubelet writes the addresses of these types, and its certificate names them. */
const kubeletTypes = ['InternalIP', 'Hostname'];

export function isUninitialized({ spec }: Node): boolean {
  return spec.taints?.some(({ key }) => key === uninitializedTaint) ?? false;
}

/** The node with the provider ID, labels and taints of its instance. Labels are given once, so users may change them. */
export function planNode(node: Node, instance: Instance, isReady: boolean): Node {
  const { metadata, spec } = node;
  const providerID = spec.providerID || instance.providerID;
  const isNew = isUninitialized(node) || providerID !== spec.providerID;
  const ofInstance = {
    'node.kubernetes.io/instance-type': instance.type,
    'topology.kubernetes.io/region': instance.region,
    'topology.kubernetes.io/zone': instance.zone,
  };
  const known = Object.entries(ofInstance).flatMap(([name, value]) => (value ? [[name, value]] : []));
  const labels = isNew ? { ...Object.fromEntries(known), ...metadata.labels } : metadata.labels;
  const isShutDown = !isReady && instance.state === 'stopped';
  const taints = (spec.taints ?? []).filter(
    ({ key }) => key !== uninitializedTaint && (isShutDown || key !== shutdownTaint),
  );
  if (isShutDown && !taints.some(({ key }) => key === shutdownTaint))
    taints.push({ key: shutdownTaint, effect: 'NoSchedule' });
  return {
    ...node,
    metadata: { ...metadata, labels },
    spec: { ...spec, providerID, taints: taints.length > 0 ? taints : undefined },
  };
}

/** `undefined` where the node has its instance's addresses already, in whichever order. */
export function planAddresses({ status }: Node, instance: Instance): NodeAddress[] | undefined {
  if (!instance.addresses) return undefined;
  const present = status.addresses ?? [];
  const kept = present.filter(({ type }) => kubeletTypes.includes(type));
  const wanted = [...kept, ...instance.addresses.filter(({ type }) => !kept.some((own) => own.type === type))];
  const text = (addresses: NodeAddress[]) =>
    addresses
      .map(({ type, address }) => `${type} ${address}`)
      .sort()
      .join();
  return text(present) === text(wanted) ? undefined : wanted;
}
