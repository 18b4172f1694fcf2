import {
  type Draft,
  type Embedded,
  isAlreadyExists,
  PersistentVolumeClaim,
  type Pod,
  type StatefulSet,
  semanticEqual,
} from '@orrery/api/objects';
import { controllerReference, type EventRecorder, type Informers, type Lister } from '@orrery/client';
import type { ReconcileContext } from '@orrery/controller';
import { errorMessage } from '@orrery/runtime';
import { claimNameOf, podNameOf } from './stateful-pod.ts';

/** The claims that the pods of StatefulSets keep their data in. They outlive the pods, unless the set's retention policy gives them an owner. */
export class StatefulClaims {
  private readonly claims: Lister<PersistentVolumeClaim>;

  constructor(
    informers: Informers,
    private readonly events: EventRecorder,
  ) {
    this.claims = informers.for(PersistentVolumeClaim).lister;
  }

  /** A claim that goes with an earlier pod of that number is not for the next one. */
  isFree(set: StatefulSet, ordinal: number): boolean {
    if (set.spec.persistentVolumeClaimRetentionPolicy?.whenScaled !== 'Delete') return true;
    const podName = podNameOf(set, ordinal);
    return this.existing(set, ordinal).every(
      ({ metadata }) => !metadata.ownerReferences?.some(({ kind, name }) => kind === 'Pod' && name === podName),
    );
  }

  /** Makes what the pod of that number needs and lacks. */
  async create(set: StatefulSet, ordinal: number, { api }: ReconcileContext): Promise<void> {
    const podName = podNameOf(set, ordinal);
    const existing = new Map(this.existing(set, ordinal).map((claim) => [claim.metadata.name, claim]));
    for (const template of set.spec.volumeClaimTemplates ?? []) {
      const name = claimNameOf(template.metadata.name, set, ordinal);
      const claim = existing.get(name);
      if (claim?.metadata.deletionTimestamp !== undefined) throw new ClaimIsLeavingError(name);
      if (claim !== undefined) continue;
      try {
        await api.create(PersistentVolumeClaim, claimFrom(template, set, name));
        const message = `Create Claim ${name} Pod ${podName} in StatefulSet ${set.metadata.name} success`;
        this.events.event(set, 'Normal', 'SuccessfulCreate', message);
      } catch (error) {
        if (isAlreadyExists(error)) continue;
        const place = `Pod ${podName} in StatefulSet ${set.metadata.name}`;
        const message = `Create Claim ${name} for ${place} failed error: ${errorMessage(error)}`;
        this.events.event(set, 'Warning', 'FailedCreate', message);
        throw error;
      }
    }
  }

  /** Gives the claims of a pod the owner with which they are to go. `isSurplus`: the set no longer wants the pod. */
  async assignOwner(
    set: StatefulSet,
    pod: Pod,
    ordinal: number,
    isSurplus: boolean,
    { api }: ReconcileContext,
  ): Promise<void> {
    const { whenDeleted, whenScaled } = set.spec.persistentVolumeClaimRetentionPolicy ?? {};
    const owner = whenScaled === 'Delete' && isSurplus ? pod : whenDeleted === 'Delete' ? set : undefined;
    for (const claim of this.existing(set, ordinal)) {
      const references = claim.metadata.ownerReferences ?? [];
      const isOurs = ({ kind, name }: (typeof references)[number]) =>
        (kind === 'StatefulSet' && name === set.metadata.name) || (kind === 'Pod' && name === pod.metadata.name);
      const uids = [set.metadata.uid, pod.metadata.uid];
      // Left by a set or pod of the same name that is gone: garbage collection takes the claim.
      if (references.some((reference) => isOurs(reference) && !uids.includes(reference.uid))) continue;
      const others = references.filter((reference) => !isOurs(reference));
      const isTaken = others.some(({ controller }) => controller === true);
      if (owner !== undefined && isTaken) {
        const name = claim.metadata.name;
        const message = `PersistentVolumeClaim ${name} has a conflicting OwnerReference that acts as a manging controller, the retention policy is ignored for this claim`;
        this.events.event(set, 'Warning', 'ConflictingController', message);
      }
      const ownerReferences = owner === undefined || isTaken ? others : [...others, controllerReference(owner)];
      if (semanticEqual(ownerReferences, references)) continue;
      await api.update(PersistentVolumeClaim, { ...claim, metadata: { ...claim.metadata, ownerReferences } });
    }
  }

  private existing(set: StatefulSet, ordinal: number): PersistentVolumeClaim[] {
    const { namespace = '' } = set.metadata;
    return (set.spec.volumeClaimTemplates ?? []).flatMap(
      ({ metadata }) => this.claims.get({ namespace, name: claimNameOf(metadata.name, set, ordinal) }) ?? [],
    );
  }
}

/** The claim of an earlier pod has not gone yet; the next one gets a new claim of that name. */
export class ClaimIsLeavingError extends Error {
  override readonly name = 'ClaimIsLeavingError';
  constructor(claim: string) {
    super(`pvc ${claim} is being deleted`);
  }
}

function claimFrom(
  { metadata, spec }: Embedded<PersistentVolumeClaim>,
  set: StatefulSet,
  name: string,
): Draft<PersistentVolumeClaim> {
  const { annotations, labels } = metadata;
  // From the start: the set may be deleted before the cache shows the claim.
  const isOwned = set.spec.persistentVolumeClaimRetentionPolicy?.whenDeleted === 'Delete';
  return {
    metadata: {
      name,
      namespace: set.metadata.namespace,
      labels: { ...labels, ...set.spec.selector.matchLabels },
      ...(annotations && { annotations }),
      ...(isOwned && { ownerReferences: [controllerReference(set)] }),
    },
    spec,
  };
}
