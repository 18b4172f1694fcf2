import {
  type ApiObject,
  claimClass,
  claimsOfPod,
  defaultStorageClass,
  findVolume,
  keyOf,
  keyText,
  type ObjectKey,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  StorageClass,
  semanticEqual,
  volumeClass,
  volumeOfClaim,
  waitsForConsumer,
} from '@orrery/api/objects';
import type { EventRecorder, Informers, Lister } from '@orrery/client';
import {
  done,
  isPodTerminal,
  type Outcome,
  PodsOfClaims,
  type ReconcileContext,
  Reconciler,
  requeueAfter,
  watch,
} from '@orrery/controller';
import type { Milliseconds } from '@orrery/runtime';
import { boundStatus, claimWithVolume, unboundStatus, volumeWithoutClaim } from './binding.ts';
import { GivenAway } from './given-away.ts';
import {
  type ClaimPlan,
  type ClaimSurroundings,
  hasBeenBound,
  type Notice,
  planBoundClaim,
  planNamingClaim,
  planNewClaim,
} from './plan-claim.ts';
import { planReclaim } from './plan-reclaim.ts';
import { planVolume } from './plan-volume.ts';
import { Provisioning } from './provisioning.ts';

/** Free volumes by class, the others by the claim that they are for. */
const volumeIndex = 'class or claim';
/** Claims without a volume, by the volume that they ask for, otherwise by class. */
const pendingIndex = 'class or volume of pending claims';

/** How long to leave an object alone that another run has in hand. */
const inHandDelay: Milliseconds = 100;

/** Brings claims and volumes together, and lets go of volumes whose claim is gone. Keys are those of claims and, without a namespace, of volumes. */
@Reconciler({
  for: PersistentVolumeClaim,
  watches: [
    watch(PersistentVolumeClaim, volumesOfClaim),
    watch(PersistentVolume, keysOfVolume),
    watch(StorageClass, claimsOfClass),
    watch(Pod, (pod) => (pod.spec.nodeName ? [] : claimsOfPod(pod))),
  ],
  name: 'persistentvolume-binder-controller',
})
export class PersistentVolumeBinderReconciler {
  private readonly claims: Lister<PersistentVolumeClaim>;
  private readonly volumes: Lister<PersistentVolume>;
  private readonly classes: Lister<StorageClass>;
  private readonly pods: PodsOfClaims;
  private readonly provisioning: Provisioning;
  private readonly givenVolumes: GivenAway<PersistentVolume>;
  private readonly servedClaims: GivenAway<PersistentVolumeClaim>;

  constructor(
    informers: Informers,
    private readonly events: EventRecorder,
  ) {
    this.claims = informers.for(PersistentVolumeClaim, { indexes: { [pendingIndex]: valuesOfPendingClaim } }).lister;
    this.volumes = informers.for(PersistentVolume, { indexes: { [volumeIndex]: valuesOfVolume } }).lister;
    this.classes = informers.for(StorageClass).lister;
    this.pods = new PodsOfClaims(informers);
    this.provisioning = new Provisioning(events);
    this.givenVolumes = new GivenAway(informers, PersistentVolume);
    this.servedClaims = new GivenAway(informers, PersistentVolumeClaim);
  }

  async reconcile(key: ObjectKey, context: ReconcileContext): Promise<Outcome> {
    if (key.namespace === '') {
      const volume = this.volumes.get(key);
      if (volume === undefined) return done();
      if (this.givenVolumes.has(volume)) return requeueAfter(inHandDelay);
      await this.reconcileVolume(volume, context);
      return done();
    }
    const claim = this.claims.get(key);
    if (claim === undefined) return done();
    if (this.servedClaims.has(claim)) return requeueAfter(inHandDelay);
    await this.reconcileClaim(claim, context);
    return done();
  }

  private async reconcileClaim(claim: PersistentVolumeClaim, context: ReconcileContext): Promise<void> {
    const plan = this.planClaim(claim);
    switch (plan.step) {
      case 'bind':
        return this.bind(claim, plan.volume, context);
      case 'wait':
        if (plan.notice) this.tell(claim, plan.notice);
        await writeClaimStatus(claim, unboundStatus(claim, 'Pending'), context);
        return;
      case 'assign-class':
        await context.api.update(PersistentVolumeClaim, {
          ...claim,
          spec: { ...claim.spec, storageClassName: plan.storageClass.metadata.name },
        });
        return;
      case 'provision':
        return this.provisioning.provision(claim, this.classOf(claim), context);
      case 'lose':
        return this.lose(claim, plan.notice, context);
      default:
        return plan satisfies never;
    }
  }

  private async lose(claim: PersistentVolumeClaim, notice: Notice, context: ReconcileContext): Promise<void> {
    if (claim.status.phase === 'Lost') return;
    const key = { namespace: '', name: claim.spec.volumeName ?? '' };
    // The volume may only be too new for the cache.
    const isLate = key.name !== '' && this.volumes.get(key) === undefined;
    if (isLate && (await context.api.get(PersistentVolume, key)) !== undefined) return;
    await writeClaimStatus(claim, unboundStatus(claim, 'Lost'), context);
    this.tell(claim, notice);
  }

  /** Nothing may come between the choice of a volume and the note that it is given away. */
  private planClaim(claim: PersistentVolumeClaim): ClaimPlan {
    const { volumeName } = claim.spec;
    const named = volumeName ? this.volumes.get({ namespace: '', name: volumeName }) : undefined;
    if (hasBeenBound(claim)) return planBoundClaim(claim, named);
    return volumeName ? planNamingClaim(claim, named) : planNewClaim(claim, this.surroundingsOf(claim));
  }

  private surroundingsOf(claim: PersistentVolumeClaim): ClaimSurroundings {
    const reserved = this.volumes.byIndex(volumeIndex, claimValue(keyOf(claim)));
    const waitingPods = this.pods.of(keyOf(claim)).filter((pod) => !pod.spec.nodeName && !isPodTerminal(pod));
    const ofClass = this.volumes.byIndex(volumeIndex, classValue(claimClass(claim)));
    return {
      volumes: [...reserved, ...ofClass].filter((volume) => !this.givenVolumes.has(volume)),
      storageClass: this.classOf(claim),
      defaultClass: defaultStorageClass(this.classes.list()),
      waitingPods: waitingPods.map(({ metadata }) => metadata.name),
    };
  }

  private classOf(claim: PersistentVolumeClaim): StorageClass | undefined {
    return this.classes.get({ namespace: '', name: claimClass(claim) ?? '' });
  }

  private async reconcileVolume(volume: PersistentVolume, context: ReconcileContext): Promise<void> {
    const claim = await this.ownerOf(volume, context);
    const plan = planVolume(volume, claim);
    switch (plan.step) {
      case 'leave':
        return;
      case 'set-phase':
        if (volume.status.phase !== plan.phase) await writePhase(volume, plan.phase, context);
        else if (plan.phase === 'Available') await this.offer(volume, context);
        return;
      case 'refuse':
        this.refuse(volume, claim);
        return;
      case 'unbind':
        await writePhase(await update(volumeWithoutClaim(volume), context), 'Available', context);
        return;
      case 'release':
        return this.release(volume, context);
      default:
        return plan satisfies never;
    }
  }

  /** Serves claims that have waited, the oldest first, until one of them has taken the volume. */
  private async offer(volume: PersistentVolume, context: ReconcileContext): Promise<void> {
    const name = volumeClass(volume);
    if (volume.spec.claimRef || waitsForConsumer(this.classes.get({ namespace: '', name }))) return;
    const waiting = this.claims
      .byIndex(pendingIndex, classValue(name))
      .filter((claim) => findVolume(claim, [volume]))
      .sort((a, b) => (a.metadata.creationTimestamp < b.metadata.creationTimestamp ? -1 : 1));
    for (const claim of waiting) {
      if (this.givenVolumes.has(volume) || context.signal.aborted) return;
      if (this.servedClaims.has(claim)) continue;
      const plan = this.planClaim(claim);
      if (plan.step === 'bind') await this.bind(claim, plan.volume, context);
    }
  }

  /** Meanwhile no other run gives away the volume, or serves the claim. What was written holds from then on; the rest is free again. */
  private async bind(claim: PersistentVolumeClaim, volume: PersistentVolume, context: ReconcileContext): Promise<void> {
    this.givenVolumes.add(volume);
    this.servedClaims.add(claim);
    const bound = await bind(claim, volume, context).catch((error: unknown) => {
      this.givenVolumes.takeBack(volume);
      this.servedClaims.takeBack(claim);
      throw error;
    });
    if (isSameVersion(bound.volume, volume)) this.givenVolumes.takeBack(volume);
    if (isSameVersion(bound.claim, claim)) this.servedClaims.takeBack(claim);
  }

  /** The claim that the volume is bound to. A volume must not be given up because the cache of claims is late. */
  private async ownerOf({ spec, status }: PersistentVolume, { api }: ReconcileContext) {
    const { namespace = '', name = '', uid } = spec.claimRef ?? {};
    if (!uid) return undefined;
    const cached = this.claims.get({ namespace, name });
    if (cached?.metadata.uid === uid) return cached;
    if (cached === undefined && ['Released', 'Failed'].includes(status.phase ?? '')) return undefined;
    const current = await api.get(PersistentVolumeClaim, { namespace, name });
    return current?.metadata.uid === uid ? current : undefined;
  }

  private refuse(volume: PersistentVolume, claim: PersistentVolumeClaim | undefined): void {
    if (claim === undefined) return;
    const [ofVolume, ofClaim] = [volume.metadata.name, claim.metadata.name];
    const why = 'due to incompatible volumeMode.';
    const volumeText = `Cannot bind PersistentVolume to requested PersistentVolumeClaim "${ofClaim}" ${why}`;
    const claimText = `Cannot bind PersistentVolume "${ofVolume}" to requested PersistentVolumeClaim ${why}`;
    this.events.event(volume, 'Warning', 'VolumeMismatch', volumeText);
    this.events.event(claim, 'Warning', 'VolumeMismatch', claimText);
  }

  private async release(volume: PersistentVolume, context: ReconcileContext): Promise<void> {
    const isKnown = ['Released', 'Failed'].includes(volume.status.phase ?? '');
    const released = isKnown ? volume : await writePhase(volume, 'Released', context);
    const plan = planReclaim(released);
    if (plan.step === 'leave' || released.status.phase === 'Failed') return;
    const { reason, message } = plan;
    await writePhase(released, 'Failed', context, message);
    this.tell(released, { type: 'Warning', reason, message });
  }

  private tell(object: PersistentVolume | PersistentVolumeClaim, { type, reason, message }: Notice): void {
    this.events.event(object, type, reason, message);
  }
}

/** The volume first: it can have one claim only, and the API server refuses the second of two that want it. */
async function bind(claim: PersistentVolumeClaim, volume: PersistentVolume, context: ReconcileContext) {
  const ours = await writePhase(await update(volumeOfClaim(volume, claim), context, volume), 'Bound', context);
  const wanted = claimWithVolume(claim, ours);
  const served = semanticEqual(wanted, claim) ? claim : await context.api.update(PersistentVolumeClaim, wanted);
  return { volume: ours, claim: await writeClaimStatus(served, boundStatus(served, ours), context) };
}

function isSameVersion({ metadata }: ApiObject, other: ApiObject): boolean {
  return metadata.resourceVersion === other.metadata.resourceVersion;
}

async function update(wanted: PersistentVolume, { api }: ReconcileContext, current?: PersistentVolume) {
  return semanticEqual(wanted, current) ? wanted : api.update(PersistentVolume, wanted);
}

async function writePhase(volume: PersistentVolume, phase: string, { api }: ReconcileContext, message?: string) {
  if (volume.status.phase === phase) return volume;
  return api.updateStatus(PersistentVolume, { ...volume, status: { ...volume.status, phase, message } });
}

async function writeClaimStatus(
  claim: PersistentVolumeClaim,
  status: PersistentVolumeClaim['status'],
  { api }: ReconcileContext,
): Promise<PersistentVolumeClaim> {
  return semanticEqual(status, claim.status) ? claim : api.updateStatus(PersistentVolumeClaim, { ...claim, status });
}

function valuesOfVolume(volume: PersistentVolume): string[] {
  const { claimRef } = volume.spec;
  if (claimRef === undefined) return [classValue(volumeClass(volume))];
  return [claimValue({ namespace: claimRef.namespace ?? '', name: claimRef.name ?? '' })];
}

function valuesOfPendingClaim(claim: PersistentVolumeClaim): string[] {
  if (hasBeenBound(claim)) return [];
  const { volumeName } = claim.spec;
  return [volumeName ? volumeValue(volumeName) : classValue(claimClass(claim))];
}

function classValue(name = ''): string {
  return `class ${name}`;
}

function claimValue(key: ObjectKey): string {
  return `claim ${keyText(key)}`;
}

function volumeValue(name: string): string {
  return `volume ${name}`;
}

function volumesOfClaim(claim: PersistentVolumeClaim, informers: Informers): ObjectKey[] {
  const { volumeName } = claim.spec;
  const reserved = informers.for(PersistentVolume).lister.byIndex(volumeIndex, claimValue(keyOf(claim)));
  return [...(volumeName ? [{ namespace: '', name: volumeName }] : []), ...reserved.map(keyOf)];
}

/** The volume itself, the claim that it is for, and those that ask for it by name. */
function keysOfVolume(volume: PersistentVolume, informers: Informers): ObjectKey[] {
  const { namespace = '', name } = volume.spec.claimRef ?? {};
  const own = keyOf(volume);
  const naming = informers.for(PersistentVolumeClaim).lister.byIndex(pendingIndex, volumeValue(own.name));
  return [own, ...(name === undefined ? [] : [{ namespace, name }]), ...naming.map(keyOf)];
}

/** Claims without a class may get this one, if it has become the default. */
function claimsOfClass({ metadata }: StorageClass, informers: Informers): ObjectKey[] {
  const { lister } = informers.for(PersistentVolumeClaim);
  return [metadata.name, ''].flatMap((name) => lister.byIndex(pendingIndex, classValue(name))).map(keyOf);
}
