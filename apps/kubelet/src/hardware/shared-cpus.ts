import { type Cri, containerStates } from '@orrery/cri';
import type { Host, Milliseconds } from '@orrery/runtime';
import { containerNameLabel, podUidLabel } from '../cri/pod-labels.ts';
import { noResources } from '../resources/linux-resources.ts';
import { Alarm } from '../timing/alarm.ts';

/** For containers that were being started at a change, and for updates that have failed. */
const checkInterval: Milliseconds = 10_000;

/** Moves running containers off the CPUs that others get for themselves, and back. Idle until it is first told of a change. */
export class SharedCpus {
  /** By container id. */
  private applied = new Map<string, string>();
  private readonly alarm: Alarm;
  private work = Promise.resolve();

  constructor(
    private readonly cri: Cri,
    private readonly host: Host,
    private readonly cpusOf: (podUid: string, container: string) => string,
  ) {
    this.alarm = new Alarm(host, () => {
      this.work = this.work
        .then(() => this.apply())
        .catch((error: unknown) => this.failed(error))
        .finally(() => this.alarm.after(checkInterval));
    });
  }

  changed(): void {
    this.alarm.after(0);
  }

  async stop(): Promise<void> {
    this.alarm.stop();
    await this.work;
  }

  private async apply(): Promise<void> {
    const applied = new Map<string, string>();
    for (const { id, labels, state } of (await this.cri.listContainers({ filter: undefined })).containers) {
      const uid = labels[podUidLabel];
      if (!uid || Number(state) !== containerStates.running) continue;
      const cpusetCpus = this.cpusOf(uid, labels[containerNameLabel] ?? '');
      const update = { containerId: id, linux: { ...noResources(), cpusetCpus }, windows: undefined, annotations: {} };
      try {
        if (this.applied.get(id) !== cpusetCpus) await this.cri.updateContainerResources(update);
        applied.set(id, cpusetCpus);
      } catch (error) {
        this.failed(error);
      }
    }
    this.applied = applied;
  }

  private failed(error: unknown): void {
    this.host.logger.warn('CPUs of containers not updated', { error });
  }
}
