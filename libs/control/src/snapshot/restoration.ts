import { serviceUnavailable } from '@orrery/api/objects';
import type { Milliseconds } from '@orrery/runtime';
import { isMarkedRestored, markRestored } from '@orrery/service';
import { batchesOf, type ClusterState } from '../cluster/cluster-state.ts';
import type { ControlledCluster, ControlledUnit } from '../cluster/controlled-cluster.ts';
import type { RunningOperation } from '../cluster/running-operation.ts';
import { someOf } from '../cluster/some-of.ts';
import { installExecWrites, withExecWrites } from './exec-writes.ts';
import { PausedKubelets } from './paused-kubelets.ts';
import { planRestore, type RestorePlan } from './plan-restore.ts';
import { beginRestore, endRestore } from './restore-intent.ts';
import type { Snapshot } from './snapshot-file.ts';
import { volumeDataOf } from './volume-snapshots.ts';

/** They hold the containers and mounts that a restore of volumes removes. */
const volumeUsers = ['kubelet', 'volume-provisioner', 'container-runtime'];
/** Writes resume by themselves after this, should the launcher die meanwhile. */
const blockMax: Milliseconds = 5 * 60_000;
/** API servers create and delete objects of their own, such as APIServices, in response to the first pass. */
const passesMax = 10;
/** A kubelet's tokens and reports are due by the clock. It misses none if the clock goes back by less than the time between two reports of its Node. */
const pausedRewindMax: Milliseconds = 5 * 60_000;

/**
 * Restores snapshots: stops or pauses the services concerned, replaces the objects, and lets the services go on. A restore that fails before it is committed
 * has changed no object. One that fails later leaves the services stopped and writes blocked, until a restore succeeds.
 */
export class Restoration {
  /** The snapshot of a restore that is committed and not complete. */
  unfinished: Snapshot | undefined;
  private readonly stopped = new Set<string>();
  private readonly marked = new Set<string>();
  private readonly paused: PausedKubelets;
  private hasChangedRbac = false;
  private isAbandoned = false;

  constructor(
    private readonly cluster: ControlledCluster,
    private readonly state: ClusterState,
  ) {
    this.paused = new PausedKubelets(cluster);
  }

  /** Into a running cluster. */
  async restore(snapshot: Snapshot, operation: RunningOperation): Promise<void> {
    const { cluster, state } = this;
    const { volumes } = snapshot;
    try {
      if (volumes && this.unfinished !== snapshot) await volumeDataOf(cluster).stage(volumes, operation);
      const units = cluster.units().filter(({ restartsOnRestore }) => restartsOnRestore);
      await this.stop(units, operation);
      for (const name of volumes ? volumeUsers : [])
        await this.stop(
          cluster.units().filter(({ service }) => service === name),
          operation,
        );
      await operation.wait('the writes in flight', state.blockWrites(blockMax));
      await this.replaceObjects(snapshot, operation, false, async (concerned, plan) => {
        // A pause covers one plan: not a second pass, and not a retry.
        const pauses = this.unfinished === undefined && this.mayPauseFor(snapshot);
        await this.stop([...this.paused.units, ...concerned], operation, pauses ? plan : undefined);
        if (this.unfinished !== snapshot) {
          operation.commit();
          await beginRestore(cluster.disk, snapshot, cluster.vault);
          this.unfinished = snapshot;
        }
        // Before the first write, so that no process in a pod sees a part of the objects.
        await this.installVolumes(snapshot, operation);
      });
      await this.stopCrashedKubelets(operation);
      await endRestore(cluster.disk);
      this.unfinished = undefined;
    } catch (error) {
      // Not awaited: what made the restore fail may also keep the services from starting.
      if (this.unfinished === undefined) await this.release(() => undefined);
      if (volumes && this.unfinished === undefined) await cluster.volumes?.discardStaged();
      throw error;
    }
    await this.release((starts) => this.waitForEach(starts, 'start', operation));
  }

  /** Into a cluster of which only storage and the API servers run yet. `overlay`: it is new, and keeps its bootstrap objects. */
  async load(snapshot: Snapshot, operation: RunningOperation, overlay: boolean): Promise<void> {
    if (!overlay) await operation.wait('the writes in flight', this.state.blockWrites(blockMax));
    await this.replaceObjects(snapshot, operation, overlay, async () => undefined);
    await this.installVolumes(snapshot, operation);
    if (overlay) return;
    await endRestore(this.cluster.disk);
    await this.state.blockWrites(0);
  }

  /** The cluster is stopping: no service is started again. */
  abandon(): void {
    this.stopped.clear();
    this.isAbandoned = true;
  }

  private async installVolumes({ volumes }: Snapshot, operation: RunningOperation): Promise<void> {
    if (volumes) await operation.wait('the containers to be removed', volumeDataOf(this.cluster).install(volumes));
  }

  private mayPauseFor({ followsRealTime, timeMs }: Snapshot): boolean {
    const { clock, localPods } = this.cluster;
    if (localPods?.hasProcesses) return false;
    if (typeof clock === 'string') return true;
    if (followsRealTime) return clock.followsRealTime;
    const rewind = clock.now() - timeMs;
    return rewind >= 0 && rewind <= pausedRewindMax;
  }

  /** `prepare` runs before each pass of writes, with the node services that it concerns. */
  private async replaceObjects(
    snapshot: Snapshot,
    operation: RunningOperation,
    overlay: boolean,
    prepare: (concerned: readonly ControlledUnit[], plan: RestorePlan) => Promise<void>,
  ): Promise<void> {
    const { cluster, state } = this;
    for (let pass = 0; pass < passesMax; pass++) {
      const { current, saved } = await state.compare(snapshot.objects, operation);
      const plan = withExecWrites(planRestore(current, saved, overlay), snapshot);
      const localPods = cluster.localPods?.hasProcesses ? cluster.localPods : undefined;
      const isConcerned = (one: ControlledUnit) =>
        concerns(plan, one) || ((localPods || snapshot.volumes) && one.service === 'kubelet');
      const concerned = cluster.units().filter((one) => isConcerned(one) && !this.marked.has(one.unit));
      await prepare(concerned, plan);
      if (pass === 0) await installExecWrites(cluster, snapshot);
      await Promise.all(concerned.map(({ unit }) => markRestored(cluster.diskOf(unit))));
      for (const { unit } of concerned) this.marked.add(unit);
      if (localPods) await operation.wait('the local binaries to exit', localPods.terminateProcesses());
      this.hasChangedRbac ||= plan.changesRbac;
      if ((await this.write(plan, operation)) === 0) return this.complete(snapshot, operation);
    }
    throw serviceUnavailable('objects kept changing during the restore');
  }

  /** Returns the number of conflicts. */
  private async write({ steps }: RestorePlan, operation: RunningOperation): Promise<number> {
    const total = steps.reduce((sum, step) => sum + step.length, 0);
    let [written, conflicts] = [0, 0];
    for (const batch of steps.flatMap((step) => [...batchesOf(step)])) {
      const awaited = `storage to write the objects (${written} of ${total} done)`;
      const response = await operation.wait(awaited, this.state.write(batch));
      this.paused.noteWrites(batch, response.revisions);
      conflicts += response.conflicts;
      written += batch.length;
    }
    return conflicts;
  }

  private async complete({ followsRealTime, timeMs }: Snapshot, operation: RunningOperation): Promise<void> {
    const { cluster, state } = this;
    // A CronJob would otherwise catch up on the time that was skipped since.
    if (typeof cluster.clock !== 'string') cluster.clock.setNow(followsRealTime ? undefined : timeMs);
    await cluster.saveClock?.();
    await operation.wait('the cluster IPs and node ports to be repaired', state.repairAddresses());
    if (this.hasChangedRbac) await operation.wait('the default RBAC roles', state.reconcileRbac());
    this.hasChangedRbac = false;
    this.marked.clear();
  }

  /** With `plan`, kubelets are only paused where that is enough. */
  private async stop(units: readonly ControlledUnit[], operation: RunningOperation, plan?: RestorePlan): Promise<void> {
    const stop = async (one: ControlledUnit): Promise<void> => {
      if (!(await this.cluster.isRunning(one.unit)) || operation.signal.aborted) return;
      if (plan && ((await this.paused.pause(one, plan)) || operation.signal.aborted)) return;
      this.paused.forget(one);
      this.stopped.add(one.unit);
      await this.cluster.stop(one.unit);
    };
    const byUnit = new Map(units.map((one) => [one.unit, one]));
    await this.waitForEach(new Map([...byUnit].map(([unit, one]) => [unit, stop(one)])), 'stop', operation);
  }

  /** Allows writes again, and starts the services that were stopped or paused. */
  private async release(wait: (starts: Map<string, Promise<void>>) => Promise<void> | undefined): Promise<void> {
    const { logger } = this.cluster.host;
    // An API server that does not run has forgotten the block.
    await this.state.blockWrites(0).catch((error: unknown) => logger.warn('writes not unblocked', { error }));
    const starts = new Map([...this.stopped].map((unit) => [unit, this.cluster.start(unit)]));
    this.stopped.clear();
    for (const one of this.paused.units) starts.set(one.unit, this.resume(one));
    for (const [unit, start] of starts)
      start.catch((error: unknown) => logger.warn('service not started after a restore', { service: unit, error }));
    await wait(starts);
  }

  /** One that crashed while it was paused has started again on a part of the objects, and used up its mark. */
  private async stopCrashedKubelets(operation: RunningOperation): Promise<void> {
    for (const one of this.paused.units) {
      const disk = this.cluster.diskOf(one.unit);
      if (await isMarkedRestored(disk)) continue;
      await this.stop([one], operation);
      await markRestored(disk);
    }
  }

  private async resume(one: ControlledUnit): Promise<void> {
    const { cluster } = this;
    if (this.isAbandoned || (await this.paused.resume(one))) return;
    if (this.isAbandoned || !(await cluster.isRunning(one.unit))) return;
    await cluster.stop(one.unit);
    await markRestored(cluster.diskOf(one.unit));
    if (!this.isAbandoned) await cluster.start(one.unit);
  }

  private async waitForEach(
    byUnit: Map<string, Promise<void>>,
    verb: string,
    operation: RunningOperation,
  ): Promise<void> {
    const pending = new Set(byUnit.keys());
    const all = [...byUnit].map(async ([unit, work]) => {
      await work.catch((error: Error) =>
        Promise.reject(serviceUnavailable(`${unit} did not ${verb}: ${error.message}`)),
      );
      pending.delete(unit);
      operation.progressed();
    });
    if (all.length > 0) await operation.wait(() => `${someOf(pending) || 'the services'} to ${verb}`, Promise.all(all));
    operation.signal.throwIfAborted();
  }
}

function concerns({ nodes, changesVolumes }: RestorePlan, { service, instance, settings }: ControlledUnit): boolean {
  // Scripts, files and backoffs of simulated pods change while their objects do not.
  return service === 'kubelet'
    ? nodes.has(instance) || Object(settings).simulated === true
    : service === 'volume-provisioner' && changesVolumes;
}
