import { Pod } from '@orrery/api/objects';
import { controllerOf, createInformers } from '@orrery/client';
import { adminClient } from './admin-client.ts';
import type { ClusterClock } from './cluster-clock.ts';
import type { ControlledCluster } from './controlled-cluster.ts';
import { someOf } from './some-of.ts';

/** A container that waits for one of these needs the cluster's time to pass, or a user. */
const stalled = /BackOff$|^Err|Error$|^InvalidImageName$/;

/** Keeps an advance from skipping time while a Job has a pod with real processes at work. */
export class RunningJobs {
  private readonly informers: ReturnType<typeof createInformers>;
  /** By pod uid. */
  private readonly holds = new Map<string, { readonly job: string; release(): void }>();

  constructor(
    private readonly cluster: ControlledCluster,
    private readonly clock: Pick<ClusterClock, 'hold'>,
  ) {
    this.informers = createInformers({ host: cluster.host, api: adminClient(cluster) });
  }

  /** What the advance is waiting for, if anything. */
  get awaited(): string | undefined {
    const jobs = new Set([...this.holds.values()].map(({ job }) => job));
    return jobs.size === 0 ? undefined : `the Job${jobs.size > 1 ? 's' : ''} ${someOf(jobs)} to finish`;
  }

  /** Resolves when the Jobs that run already are held. */
  async start(): Promise<void> {
    this.informers.for(Pod).onChange(({ previous, current }) => {
      if (previous && previous.metadata.uid !== current?.metadata.uid) this.release(previous.metadata.uid);
      if (current) this.observe(current);
    });
    await this.informers.start();
  }

  async stop(): Promise<void> {
    await this.informers.stop();
    for (const uid of this.holds.keys()) this.release(uid);
  }

  private observe(pod: Pod): void {
    const { uid, namespace } = pod.metadata;
    const owner = controllerOf(pod);
    if (owner?.kind !== 'Job' || !this.isAtWork(pod)) this.release(uid);
    else if (!this.holds.has(uid)) {
      const { promise, resolve } = Promise.withResolvers<void>();
      this.holds.set(uid, { job: `${namespace}/${owner.name}`, release: resolve });
      this.clock.hold(promise);
    }
  }

  private release(uid: string): void {
    this.holds.get(uid)?.release();
    this.holds.delete(uid);
  }

  private isAtWork({ metadata, spec, status }: Pod): boolean {
    if (!spec.nodeName || metadata.deletionTimestamp || ['Succeeded', 'Failed'].includes(status.phase ?? ''))
      return false;
    if (![...(spec.initContainers ?? []), ...spec.containers].some(({ image = '' }) => this.cluster.runsProcess(image)))
      return false;
    const [init, main] = [status.initContainerStatuses ?? [], status.containerStatuses ?? []];
    if (main.some(({ state }) => state?.running)) return true;
    return ![...init, ...main].some(({ state }) => stalled.test(state?.waiting?.reason ?? ''));
  }
}
