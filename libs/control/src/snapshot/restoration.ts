import { serviceUnavailable } from '@orrery/api/objects';
import type { Milliseconds } from '@orrery/runtime';
import { markRestored } from '@orrery/service';
import type { ClusterState } from '../cluster/cluster-state.ts';
import type { ControlledCluster, ControlledUnit } from '../cluster/controlled-cluster.ts';
import { planRestore, type RestorePlan } from './plan-restore.ts';
import type { Snapshot } from './snapshot-file.ts';

/** They remember what they have done, such as expected pods and deleted owners, so they start afresh. */
const controllers = ['controller-manager', 'scheduler', 'cloud-controller-manager'];
/** Writes resume by themselves after this, should the launcher die meanwhile. */
const blockMax: Milliseconds = 5 * 60_000;
/** API servers create and delete objects of their own, such as APIServices, in response to the first pass. */
const passesMax = 10;

/** One restore: stops the services that it concerns, replaces the objects, and starts them again. */
export class Restoration {
  private readonly stopped: ControlledUnit[] = [];
  private readonly marked = new Set<string>();

  constructor(
    private readonly cluster: ControlledCluster,
    private readonly state: ClusterState,
    private readonly snapshot: Snapshot,
  ) {}

  /** Into a running cluster. */
  async restore(): Promise<void> {
    const { cluster, state, snapshot } = this;
    try {
      await this.stop(cluster.units().filter(({ service }) => controllers.includes(service)));
      await state.blockWrites(blockMax);
      await this.replaceObjects(false);
      // A CronJob would otherwise catch up on the time that has passed since.
      if (typeof cluster.clock !== 'string') cluster.clock.setNow(snapshot.timeMs);
    } finally {
      await state.blockWrites(0).finally(() => this.startAgain());
    }
  }

  /** Into a new cluster, of which only storage and the API servers run yet. */
  load(): Promise<void> {
    return this.replaceObjects(true);
  }

  private async replaceObjects(overlay: boolean): Promise<void> {
    for (let pass = 0; pass < passesMax; pass++) {
      const plan = planRestore(await this.state.read(), this.snapshot.objects, overlay);
      const concerned = this.cluster.units().filter((one) => concerns(plan, one) && !this.marked.has(one.unit));
      await this.stop(concerned);
      for (const { unit } of concerned) this.marked.add(unit);
      await Promise.all(concerned.map(({ unit }) => markRestored(this.cluster.diskOf(unit))));
      let conflicts = 0;
      for (const step of plan.steps) conflicts += await this.state.write(step);
      if (conflicts === 0) return this.state.repairAddresses();
    }
    throw serviceUnavailable('objects kept changing during the restore, which is incomplete; try again');
  }

  private async stop(units: readonly ControlledUnit[]): Promise<void> {
    await Promise.all(
      units.map(async (one) => {
        if (!(await this.cluster.isRunning(one.unit))) return;
        this.stopped.push(one);
        await this.cluster.stop(one.unit);
      }),
    );
  }

  private async startAgain(): Promise<void> {
    const starts = await Promise.allSettled(this.stopped.map(({ unit }) => this.cluster.start(unit)));
    for (const start of starts) if (start.status === 'rejected') throw start.reason;
  }
}

function concerns({ nodes, changesVolumes }: RestorePlan, { service, instance }: ControlledUnit): boolean {
  return service === 'kubelet' ? nodes.has(instance) : service === 'volume-provisioner' && changesVolumes;
}
