import {
  type CSIStorageCapacity,
  claimClass,
  type PersistentVolume,
  PersistentVolumeClaim,
  StorageClass,
  semanticEqual,
} from '@orrery/api';
import { volumeAnnotations } from '@orrery/api/objects';
import { isVolumeOf, localDriver } from '../../authorization/node/joined-hosts.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { changesOnly } from './changes-only.ts';
import { type NodeStorage, VolumeSnapshot } from './node-storage.ts';

const { selectedNode, storageProvisioner } = volumeAnnotations;
const topologyKey = 'kubernetes.io/hostname';

export async function volumeProblem(
  attributes: AdmissionAttributes,
  storage: NodeStorage,
): Promise<string | undefined> {
  const { operation, object, old } = attributes;
  if (operation === 'CREATE') return newVolumeProblem(object as PersistentVolume, storage);
  if (!isVolumeOf(storage.node, old as PersistentVolume)) return `change its own volumes of ${localDriver}`;
  if (operation === 'DELETE' || changesOnly(attributes, ['metadata', 'finalizers'], ['spec', 'capacity']))
    return undefined;
  return 'change the finalizers and capacity of a volume';
}

async function newVolumeProblem(
  { metadata, spec = {} }: PersistentVolume,
  storage: NodeStorage,
): Promise<string | undefined> {
  const { node } = storage;
  const { claimRef, capacity } = spec;
  const claim = await storage.read(PersistentVolumeClaim, claimRef?.namespace, claimRef?.name);
  if (!claim || claim.metadata.uid !== claimRef?.uid || !(await isProvisionedHere(claim, storage)))
    return 'create a volume for a claim that waits for this node';
  const storageClass = await storage.read(StorageClass, '', claimClass(claim));
  const name = `pvc-${claim.metadata.uid}`;
  // The whole spec: another source would be mounted on other hosts, and a node may read the Secrets that its volumes refer to.
  const expected = {
    claimRef,
    capacity,
    accessModes: claim.spec.accessModes,
    volumeMode: claim.spec.volumeMode,
    storageClassName: claimClass(claim),
    persistentVolumeReclaimPolicy: storageClass?.reclaimPolicy,
    mountOptions: storageClass?.mountOptions,
    csi: { driver: localDriver, volumeHandle: `${node}/${name}` },
    nodeAffinity: {
      required: { nodeSelectorTerms: [{ matchExpressions: [{ key: topologyKey, operator: 'In', values: [node] }] }] },
    },
  };
  if (metadata.name === name && semanticEqual(spec, expected)) return undefined;
  return `create a volume of ${localDriver} on itself, as its claim and class describe it`;
}

/** A copy is made where its source is. */
async function isProvisionedHere(claim: PersistentVolumeClaim, storage: NodeStorage): Promise<boolean> {
  if (!awaitsLocalVolume(claim)) return false;
  const { namespace, annotations } = claim.metadata;
  const source = claim.spec.dataSourceRef ?? claim.spec.dataSource;
  if (source === undefined) return annotations?.[selectedNode] === storage.node;
  if (source.kind === 'PersistentVolumeClaim') return storage.hasClaim(namespace, source.name);
  return (
    source.kind === 'VolumeSnapshot' && storage.hasSnapshot(await storage.read(VolumeSnapshot, namespace, source.name))
  );
}

function awaitsLocalVolume({ metadata, spec }: PersistentVolumeClaim): boolean {
  return !spec.volumeName && metadata.annotations?.[storageProvisioner] === localDriver;
}

/** A node takes a claim that no scheduler places, or returns one for which it lacks room. The Node authorizer and NodeRestriction confine the status. */
export async function claimProblem(
  attributes: AdmissionAttributes,
  { node, read }: NodeStorage,
): Promise<string | undefined> {
  const { operation, subresource, object, old } = attributes;
  if (subresource === 'status') return undefined;
  const claim = old as PersistentVolumeClaim;
  if (
    operation !== 'UPDATE' ||
    !awaitsLocalVolume(claim) ||
    !changesOnly(attributes, ['metadata', 'annotations', selectedNode])
  )
    return `change the selected node of a claim that waits for ${localDriver}`;
  const [from, to] = [claim, object].map((one) => one?.metadata.annotations?.[selectedNode]);
  if (from === node && to === undefined) return undefined;
  if (from === undefined && to === node && isOpenTo(node, await read(StorageClass, '', claimClass(claim))))
    return undefined;
  return 'return its own claim, or take an unassigned one that binds immediately';
}

function isOpenTo(node: string, storageClass: StorageClass | undefined): boolean {
  const terms = storageClass?.allowedTopologies ?? [];
  const isNamed = terms.some((term) =>
    term.matchLabelExpressions?.every(({ key, values }) => key === topologyKey && values.includes(node)),
  );
  return storageClass?.volumeBindingMode === 'Immediate' && (terms.length === 0 || isNamed);
}

/** Validation keeps the class and the topology from changing. */
export async function capacityProblem(
  { object, old }: AdmissionAttributes,
  { node, read }: NodeStorage,
): Promise<string | undefined> {
  const { metadata, storageClassName, nodeTopology } = (old ?? object) as CSIStorageCapacity;
  const storageClass = await read(StorageClass, '', storageClassName);
  const isOwn =
    storageClass?.provisioner === localDriver &&
    metadata.name === `${node}-${storageClass.metadata.uid}` &&
    semanticEqual(nodeTopology, { matchLabels: { [topologyKey]: node } });
  return isOwn ? undefined : `report its own capacity for a class of ${localDriver}`;
}
