import { isDeepStrictEqual } from 'node:util';
import {
  CSIStorageCapacity,
  claimsOfPod,
  isConflict,
  keyOf,
  PersistentVolume,
  PersistentVolumeClaim,
  StorageClass,
  volumeAnnotations,
  volumeOfClaim,
} from '@orrery/api/objects';
import type { ApiClient, Informers } from '@orrery/client';
import type { NodeInfo, PodInfo } from '../cluster-cache/node-info.ts';
import { forGood, type Plugin, type PluginContext, type PodOpinion, wakeUp } from '../framework/plugin.ts';
import { schedulingFor } from '../framework/scheduling-cause.ts';
import { whenPodLeaves } from '../framework/wake-ups.ts';
import { BoundClaims } from './bound-claims.ts';
import { type ClaimLookup, claimLookupOf } from './claim-lookup.ts';
import { type NodeVolumes, planNodeVolumes } from './plan-node-volumes.ts';
import { exists, namesClaim, whenNodeIsLabelled } from './volume-wake-ups.ts';

export interface VolumeBindingArgs {
  /** How long a pod keeps its place while its volumes are being made. Default 600. */
  readonly bindTimeoutSeconds?: number;
}

/** Pods go where their volumes are, or where volumes for them can be made; those that wait for a pod are bound before it. */
export class VolumeBinding implements Plugin {
  readonly name = 'VolumeBinding';
  readonly wakeOn = [
    whenNodeIsLabelled,
    whenPodLeaves((_, gone) => claimsOfPod(gone).length > 0),
    wakeUp(PersistentVolumeClaim, namesClaim, exists),
    wakeUp(PersistentVolume, undefined, exists),
    wakeUp(StorageClass, undefined, exists),
    wakeUp(CSIStorageCapacity, undefined, exists),
  ];
  private readonly api: ApiClient;
  private readonly informers: Informers;
  private readonly lookup: ClaimLookup;
  private readonly boundClaims: BoundClaims;

  constructor({ api, informers, host, args }: PluginContext) {
    const { bindTimeoutSeconds = 600 } = args as VolumeBindingArgs;
    this.api = api;
    this.informers = informers;
    this.lookup = claimLookupOf(informers);
    this.boundClaims = new BoundClaims(informers, host, bindTimeoutSeconds * 1000);
  }

  consider({ pod }: PodInfo): PodOpinion | undefined {
    if (claimsOfPod(pod).length === 0) return undefined;
    const claims = this.lookup.of(pod);
    if (typeof claims === 'string') return { rejection: { reason: claims, forGood: true } };
    const plans = new Map<string, NodeVolumes>();
    const planOf = ({ name, node }: NodeInfo): NodeVolumes =>
      plans.getOrInsertComputed(name, () => planNodeVolumes(claims, node));
    const filter = (node: NodeInfo) => planOf(node).reasons.flatMap(forGood);
    if (claims.delayed.length === 0) return { filter };
    let held: NodeVolumes | undefined;
    return {
      filter,
      reserve: (node) => {
        held = this.hold(planOf(node), node.name);
      },
      unreserve: () => {
        if (held !== undefined) this.letGo(held);
      },
      preBind: async ({ node }, signal) => {
        if (held === undefined) return;
        await this.write(schedulingFor(this.api, pod), held, signal);
        await this.boundClaims.all(held, node, signal);
        this.letGo(held);
      },
    };
  }

  /** From now on no other pod gets these volumes. The result is what is to be written. */
  private hold({ bindings, provisions }: NodeVolumes, nodeName: string): NodeVolumes {
    const held = {
      bindings: bindings.map(({ claim, volume }) => ({ claim, volume: volumeOfClaim(volume, claim) })),
      provisions: provisions.map((claim) => onNode(claim, nodeName)),
      reasons: [],
    };
    for (const { volume } of held.bindings) this.lookup.assumedVolumes.assume(volume);
    for (const claim of held.provisions) this.lookup.assumedClaims.assume(claim);
    return held;
  }

  private letGo({ bindings, provisions }: NodeVolumes): void {
    for (const { volume } of bindings) this.lookup.assumedVolumes.forget(volume);
    for (const claim of provisions) this.lookup.assumedClaims.forget(claim);
  }

  /** Tells the binder which volume a claim is to have, and provisioners where one is wanted. */
  private async write(api: ApiClient, { bindings, provisions }: NodeVolumes, signal: AbortSignal): Promise<void> {
    for (const { volume } of bindings) {
      const { metadata } = await api.update(PersistentVolume, volume);
      await this.informers.for(PersistentVolume).caughtUp(metadata.resourceVersion, signal);
    }
    for (const claim of provisions) {
      const { metadata } = await selectNode(api, claim);
      await this.informers.for(PersistentVolumeClaim).caughtUp(metadata.resourceVersion, signal);
    }
  }
}

function onNode(claim: PersistentVolumeClaim, nodeName: string): PersistentVolumeClaim {
  const annotations = { ...claim.metadata.annotations, [volumeAnnotations.selectedNode]: nodeName };
  return { ...claim, metadata: { ...claim.metadata, annotations } };
}

/** From 1.37, pvc-protection writes the condition `Unused` to a new PVC. Such a conflict does not change the plan, so the pod is spared a backoff. */
async function selectNode(api: ApiClient, claim: PersistentVolumeClaim): Promise<PersistentVolumeClaim> {
  try {
    return await api.update(PersistentVolumeClaim, claim);
  } catch (error) {
    const current = isConflict(error) && (await api.get(PersistentVolumeClaim, keyOf(claim)));
    const { [volumeAnnotations.selectedNode]: node = '', ...others } = claim.metadata.annotations ?? {};
    const isSame =
      current &&
      current.metadata.uid === claim.metadata.uid &&
      isDeepStrictEqual([current.spec, { ...current.metadata.annotations }], [claim.spec, others]);
    if (!isSame) throw error;
    return api.update(PersistentVolumeClaim, onNode(current, node));
  }
}
