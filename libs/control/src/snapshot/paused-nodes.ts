import { serviceUnavailable } from '@orrery/api/objects';
import { errorMessage, type Milliseconds } from '@orrery/runtime';
import type { ControlledCluster, ControlledUnit } from '../cluster/controlled-cluster.ts';
import type { RunningOperation } from '../cluster/running-operation.ts';
import { sendOrder } from '../cluster/send-order.ts';

/** They would start containers, fail the probes of frozen ones, or change volumes. A kubelet's last sync may need the provisioner. */
const nodeServices = ['kubelet', 'volume-provisioner'];
/** A service whose launcher has died goes on by itself after this. */
const pauseMax: Milliseconds = 60_000;
const renewInterval: Milliseconds = 10_000;
/** A service that takes longer to finish its work is stopped instead. */
const orderTimeoutMs: Milliseconds = 40_000;

/**
 * Runs `work` while the nodes' services leave containers and volumes alone. They keep their connections, Leases and probe results. One that cannot pause is
 * stopped meanwhile. Throws `ApiError` if a pause ended early, as by a crash.
 */
export async function whileNodesPaused<T>(
  cluster: ControlledCluster,
  operation: RunningOperation,
  work: () => Promise<T>,
): Promise<T> {
  const nodes = new PausedNodes(cluster);
  const renewals = cluster.host.timers.every(renewInterval, () => void Promise.allSettled([nodes.renew()]));
  try {
    for (const service of nodeServices) await operation.wait(`each ${service} to pause`, nodes.pause(service));
    const result = await work();
    await operation.wait('the nodes to confirm their pause', nodes.renew());
    return result;
  } finally {
    renewals.cancel();
    const resumed = nodes.resume();
    resumed.catch((error: unknown) => cluster.host.logger.warn('services not resumed after a save', { error }));
    await operation.wait('the nodes to resume', resumed);
  }
}

class PausedNodes {
  private readonly paused = new Set<ControlledUnit>();
  private readonly stopped: string[] = [];
  private readonly pausing: Promise<void>[] = [];

  constructor(private readonly cluster: ControlledCluster) {}

  async pause(service: string): Promise<void> {
    const each = this.cluster.units().flatMap((one) => (one.service === service ? this.pauseOne(one) : []));
    this.pausing.push(...each);
    await Promise.all(each);
  }

  async renew(): Promise<void> {
    const renewOne = (one: ControlledUnit) =>
      this.order(one, pauseMax, true).catch((error: unknown) => {
        throw serviceUnavailable(`${one.unit} did not stay paused during the save: ${errorMessage(error)}`);
      });
    await Promise.all([...this.paused].map(renewOne));
  }

  /** The order's failure is no error: a service that has crashed is not paused. */
  async resume(): Promise<void> {
    await Promise.allSettled(this.pausing);
    await Promise.allSettled([...this.paused].map((one) => this.order(one, 0, true)));
    await Promise.all(this.stopped.map((unit) => this.cluster.start(unit)));
  }

  private async pauseOne(one: ControlledUnit): Promise<void> {
    const { cluster } = this;
    if (!(await cluster.isRunning(one.unit))) return;
    try {
      await this.order(one, pauseMax, false);
      this.paused.add(one);
    } catch (error) {
      cluster.host.logger.warn('service restarts for a save', { service: one.unit, error });
      this.stopped.push(one.unit);
      await cluster.stop(one.unit);
    }
  }

  private order(one: ControlledUnit, durationMs: Milliseconds, continues: boolean): Promise<void> {
    return sendOrder(this.cluster, one, { $case: 'pauseForSave', value: { durationMs, continues } }, orderTimeoutMs);
  }
}
