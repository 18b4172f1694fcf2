import {
  claimClass,
  findVolume,
  isReservedFor,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type StorageClass,
  volumeAnnotations,
  volumeMismatch,
  waitsForConsumer,
} from '@orrery/api/objects';
import type { EventType } from '@orrery/client';

/** What the owner of an object is to hear. */
export interface Notice {
  readonly type: EventType;
  readonly reason: string;
  readonly message: string;
}

/** The next step for a claim. */
export type ClaimPlan =
  | { readonly step: 'bind'; readonly volume: PersistentVolume }
  /** It stays pending until something changes. */
  | { readonly step: 'wait'; readonly notice?: Notice }
  | { readonly step: 'assign-class'; readonly storageClass: StorageClass }
  | { readonly step: 'provision' }
  /** The data is gone. */
  | { readonly step: 'lose'; readonly notice: Notice };

/** What is there for a claim that has no volume yet. */
export interface ClaimSurroundings {
  /** Volumes that are free or kept for the claim. */
  readonly volumes: readonly PersistentVolume[];
  /** The class that the claim names, if it exists. */
  readonly storageClass: StorageClass | undefined;
  readonly defaultClass: StorageClass | undefined;
  /** Names of the pods that need the claim and have no node. */
  readonly waitingPods: readonly string[];
}

export function hasBeenBound({ metadata }: PersistentVolumeClaim): boolean {
  return metadata.annotations?.[volumeAnnotations.bindCompleted] !== undefined;
}

/** For a claim that has been bound before. `volume`: the one that it names. */
export function planBoundClaim(claim: PersistentVolumeClaim, volume: PersistentVolume | undefined): ClaimPlan {
  if (!claim.spec.volumeName) {
    return lose('ClaimLost', 'Bound claim has lost reference to PersistentVolume. Data on the volume is lost!');
  }
  if (volume === undefined) {
    return lose('ClaimLost', 'Bound claim has lost its PersistentVolume. Data on the volume is lost!');
  }
  const { claimRef } = volume.spec;
  if (claimRef === undefined || claimRef.uid === claim.metadata.uid) return { step: 'bind', volume };
  return lose('ClaimMisbound', 'Two claims are bound to the same volume, this one is bound incorrectly');
}

/** For a new claim that asks for one volume by its name. */
export function planNamingClaim(claim: PersistentVolumeClaim, volume: PersistentVolume | undefined): ClaimPlan {
  if (volume === undefined) return { step: 'wait' };
  const { name } = volume.metadata;
  if (isReservedFor(volume, claim)) return { step: 'bind', volume };
  if (volume.spec.claimRef !== undefined) {
    return wait('Warning', 'FailedBinding', `volume "${name}" already bound to a different claim.`);
  }
  const mismatch = volumeMismatch(volume, claim);
  if (mismatch === undefined) return { step: 'bind', volume };
  return wait('Warning', 'VolumeMismatch', `Cannot bind to requested volume "${name}": ${mismatch}`);
}

/** For a new claim to which any volume is right that satisfies it. */
export function planNewClaim(claim: PersistentVolumeClaim, around: ClaimSurroundings): ClaimPlan {
  const { volumes, storageClass, defaultClass, waitingPods } = around;
  const isDelayed = waitsForConsumer(storageClass);
  const reserved = volumes.filter((volume) => isReservedFor(volume, claim));
  // The scheduler chooses among free volumes where pod and volume have to meet.
  const volume = findVolume(claim, reserved) ?? (isDelayed ? undefined : closestVolume(claim, volumes));
  if (volume !== undefined) return { step: 'bind', volume };

  const className = claimClass(claim);
  if (className === undefined && defaultClass !== undefined) {
    return { step: 'assign-class', storageClass: defaultClass };
  }
  const hasNode = claim.metadata.annotations?.[volumeAnnotations.selectedNode] !== undefined;
  if (isDelayed && !hasNode) return waitForPods(waitingPods);
  if (className) return { step: 'provision' };
  const message = 'no persistent volumes available for this claim and no storage class is set';
  return wait('Normal', 'FailedBinding', message);
}

/** Of the volumes that can do the least beyond what is asked for, the smallest. */
function closestVolume(
  claim: PersistentVolumeClaim,
  volumes: readonly PersistentVolume[],
): PersistentVolume | undefined {
  const byModes = Map.groupBy(volumes, ({ spec }) => spec.accessModes?.length ?? 0);
  for (const count of [...byModes.keys()].sort((a, b) => a - b)) {
    const volume = findVolume(claim, byModes.get(count) ?? []);
    if (volume !== undefined) return volume;
  }
  return undefined;
}

function waitForPods(names: readonly string[]): ClaimPlan {
  if (names.length === 0) {
    return wait('Normal', 'WaitForFirstConsumer', 'waiting for first consumer to be created before binding');
  }
  const pods = names.length === 1 ? 'pod' : 'pods';
  return wait('Normal', 'WaitForPodScheduled', `waiting for ${pods} ${names.join(',')} to be scheduled`);
}

function wait(type: EventType, reason: string, message: string): ClaimPlan {
  return { step: 'wait', notice: { type, reason, message } };
}

function lose(reason: string, message: string): ClaimPlan {
  return { step: 'lose', notice: { type: 'Warning', reason, message } };
}
