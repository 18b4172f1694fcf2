import {
  type CSIStorageCapacity,
  findVolume,
  isReachable,
  labelSelectorMatcher,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  Quantity,
  requestedSize,
  type StorageClass,
  volumeAnnotations,
} from '@orrery/api/objects';

/** A claim that gets its volume together with the node of its pod. */
export interface DelayedClaim {
  readonly claim: PersistentVolumeClaim;
  readonly storageClass: StorageClass;
  /** Volumes of its class. */
  readonly volumes: readonly PersistentVolume[];
  /** What its driver says is free; `undefined` where the driver does not tell. */
  readonly capacities?: readonly CSIStorageCapacity[];
}

/** The claims of a pod. */
export interface PodClaims {
  /** Volumes that it has already; `undefined` for one that does not exist. */
  readonly volumes: readonly (PersistentVolume | undefined)[];
  readonly delayed: readonly DelayedClaim[];
}

/** How the pod would get its volumes on one node. */
export interface NodeVolumes {
  readonly bindings: readonly { readonly claim: PersistentVolumeClaim; readonly volume: PersistentVolume }[];
  readonly provisions: readonly PersistentVolumeClaim[];
  /** Why it would not; empty where it would. */
  readonly reasons: readonly string[];
}

const missingVolume = 'node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)';
const unreachable = "node(s) didn't match PersistentVolume's node affinity";
const nothingToBind = "node(s) didn't find available persistent volumes to bind";
const tooFull = 'node(s) did not have enough free storage';
const noProvisioner = 'kubernetes.io/no-provisioner';

export function planNodeVolumes({ volumes, delayed }: PodClaims, node: Node): NodeVolumes {
  const reasons = new Set<string>();
  for (const volume of volumes) {
    if (volume === undefined) reasons.add(missingVolume);
    else if (!isReachable(volume, node)) reasons.add(unreachable);
  }
  const bindings: { claim: PersistentVolumeClaim; volume: PersistentVolume }[] = [];
  const provisions: PersistentVolumeClaim[] = [];
  // The smallest first, so that each gets the volume that fits it best.
  for (const one of [...delayed].sort((a, b) => requestedSize(a.claim).compare(requestedSize(b.claim)))) {
    const { claim, volumes: ofClass } = one;
    const selected = claim.metadata.annotations?.[volumeAnnotations.selectedNode];
    const free = ofClass.filter((volume) => !bindings.some((binding) => binding.volume === volume));
    const volume = selected === undefined ? findVolume(claim, free, node) : undefined;
    if (volume !== undefined) {
      bindings.push({ claim, volume });
      continue;
    }
    const isElsewhere = selected !== undefined && selected !== node.metadata.name;
    const problem = isElsewhere ? nothingToBind : provisioningProblem(one, node);
    if (problem === undefined) provisions.push(claim);
    else reasons.add(problem);
  }
  return { bindings, provisions, reasons: [...reasons] };
}

/** Why no new volume can be made for the claim where the node reaches it. */
function provisioningProblem({ claim, storageClass, capacities }: DelayedClaim, node: Node): string | undefined {
  if (storageClass.provisioner === noProvisioner || !isAllowed(storageClass, node)) return nothingToBind;
  if (capacities === undefined) return undefined;
  return capacities.some((capacity) => hasRoom(capacity, claim, node)) ? undefined : tooFull;
}

function isAllowed({ allowedTopologies = [] }: StorageClass, { metadata }: Node): boolean {
  if (allowedTopologies.length === 0) return true;
  return allowedTopologies.some(({ matchLabelExpressions = [] }) =>
    matchLabelExpressions.every(({ key, values }) => values.includes(metadata.labels?.[key] ?? '')),
  );
}

function hasRoom(
  { capacity, maximumVolumeSize, nodeTopology }: CSIStorageCapacity,
  claim: PersistentVolumeClaim,
  node: Node,
) {
  const limit = maximumVolumeSize ?? capacity;
  if (limit === undefined || Quantity.parse(limit).compare(requestedSize(claim)) < 0) return false;
  return labelSelectorMatcher(nodeTopology).matches(node.metadata.labels);
}
