import { isAlreadyExists, isConflict, isNotFound, Lease, type Node } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import { formatMicroTime, type Host, type Milliseconds, type Routine, type Timer } from '@orrery/runtime';

const namespace = 'kube-node-lease';
const leaseDurationSeconds = 40;
const retryInterval: Milliseconds = 1_000;

/** The node's heartbeat: a Lease that is renewed as long as the kubelet lives. */
export class NodeLease {
  private lease: Lease | undefined;
  private timer: Timer | undefined;
  private running: Promise<void> | undefined;
  /** The renewal that stands for those that an advance has skipped. */
  private catchUp: Promise<unknown> | undefined;
  private stopped = false;

  /** `node`: the node's object, to own the lease. `isNew`: there is no Lease yet. */
  constructor(
    private readonly host: Host,
    private readonly api: ApiClient,
    private readonly nodeName: string,
    private readonly intervalMs: Milliseconds,
    private readonly node: () => Node | undefined,
    private isNew = false,
  ) {}

  /** Returns at once. */
  start(): void {
    this.running = this.beat();
  }

  async stop(): Promise<void> {
    this.stopped = true;
    this.timer?.cancel();
    await this.running;
    await this.catchUp;
  }

  private get routine(): Routine {
    return {
      period: this.intervalMs,
      onSkipped: () => {
        this.catchUp = this.tryToRenew();
      },
    };
  }

  private async beat(): Promise<void> {
    const isRenewed = await this.tryToRenew();
    if (this.stopped) return;
    const { timers } = this.host;
    const again = (): void => {
      this.running = this.catchUp ? this.catchUp.then(() => this.beat()) : this.beat();
      this.catchUp = undefined;
    };
    this.timer = isRenewed
      ? timers.after(this.intervalMs, again, this.routine)
      : timers.after(Math.min(this.intervalMs, retryInterval), again);
  }

  private async tryToRenew(): Promise<boolean> {
    try {
      await this.renew();
      return true;
    } catch (error) {
      this.lease = undefined;
      if (!isNotFound(error)) this.host.logger.warn('node lease not renewed', { node: this.nodeName, error });
      return false;
    }
  }

  private async renew(): Promise<void> {
    const renewTime = formatMicroTime(this.host.clock.now());
    if (!this.isNew) this.lease ??= await this.api.get(Lease, { namespace, name: this.nodeName });
    this.isNew = false;
    if (!this.lease) {
      this.lease = await this.create(renewTime);
      return;
    }
    const spec = { ...this.lease.spec, holderIdentity: this.nodeName, leaseDurationSeconds, renewTime };
    try {
      this.lease = await this.api.update(Lease, { ...this.lease, spec });
    } catch (error) {
      if (!isConflict(error)) throw error;
      const key = { namespace, name: this.nodeName };
      this.lease = await this.api.patch(Lease, key, { type: 'merge', body: { spec } });
    }
  }

  private async create(renewTime: string): Promise<Lease | undefined> {
    const node = this.node();
    const owner = node && { apiVersion: 'v1', kind: 'Node', name: node.metadata.name, uid: node.metadata.uid };
    try {
      return await this.api.create(Lease, {
        metadata: { name: this.nodeName, namespace, ...(owner ? { ownerReferences: [owner] } : {}) },
        spec: { holderIdentity: this.nodeName, leaseDurationSeconds, renewTime },
      });
    } catch (error) {
      if (!isAlreadyExists(error)) throw error;
      return undefined;
    }
  }
}
