import type { ReleaseChoice } from '@orrery/api/basics';
import { type ClusterLauncher, type ClusterLayout, services, UsageError } from '@orrery/cluster';
import { adjustableClock, ClusterControl, decodeSnapshot, serveControl } from '@orrery/control';
import {
  AdjustableTime,
  type Disk,
  FileDisk,
  type Host,
  type Milliseconds,
  parseStartTime,
  sleepOrStop,
} from '@orrery/runtime';
import { type ControlOptions, fixedClockReason } from '../cluster-options/control-options.ts';
import { initialSnapshotFile } from './initial-snapshot.ts';

/** The cluster's clock less the real one, so that a restart does not set it back. */
const clockFile = 'clock.json';

type Options = ControlOptions & ReleaseChoice & { readonly containers: string; readonly processes: boolean };

/** The control API of a launcher's cluster. */
export class LauncherControl {
  private constructor(
    private readonly options: Options,
    private readonly disk: Disk,
    /** `undefined` where the services use the host's clock. */
    readonly time: AdjustableTime | undefined,
    private readonly initial: ReturnType<typeof decodeSnapshot> | undefined,
  ) {}

  /** `disk` is the data directory. Throws `UsageError` and `SnapshotError`. */
  static async open(options: Options, disk: Disk, host: Host): Promise<LauncherControl> {
    const bytes = await disk.readFile(initialSnapshotFile);
    const initial = bytes && decodeSnapshot(bytes, initialSnapshotFile);
    const reason = fixedClockReason(options);
    if (reason && options.startTime) throw new UsageError(`--start-time cannot set this cluster's clock: ${reason}`);
    const offset = await savedOffset(disk);
    const start = offset === undefined ? parseStartTime(options.startTime ?? '') : host.clock.now() + offset;
    return new LauncherControl(
      options,
      disk,
      reason ? undefined : new AdjustableTime(initial?.timeMs ?? start),
      initial,
    );
  }

  get isOn(): boolean {
    return this.options.controlApi ?? this.options.containers === 'simulated';
  }

  /** Once the API servers run, and before the other services start. */
  async start(launcher: ClusterLauncher, layout: ClusterLayout, host: Host): Promise<void> {
    if (!this.isOn) return;
    const { bus, subjects } = launcher;
    const unitOf = (name: string) => launcher.allUnits.find(({ instance }) => instance === name);
    const control = new ClusterControl({
      host,
      bus,
      subjects,
      kubernetesVersion: this.options.kubernetesVersion,
      disk: this.disk,
      clock: this.time ? adjustableClock(this.time) : (fixedClockReason(this.options) ?? ''),
      clockChanged: () => this.saveClock(),
      wait: (duration, signal) => sleepOrStop(host.timers, duration, signal),
      units: () => launcher.allPlans,
      isRunning: async (unit) => (await unitOf(unit)?.status())?.state !== 'stopped',
      stop: (unit) => launcher.unit(unit).stop(),
      start: (unit) => launcher.unit(unit).start(),
      diskOf: (unit) => new FileDisk(layout.service(unit)),
      chaos: async () => {
        const { brokerInstance, Chaos, clusterOnBus, serviceInstance } = await import('@orrery/chaos');
        const { askBroker } = await import('../chaos/relay.ts');
        const instances = launcher.allPlans.map(({ service, unit }) =>
          serviceInstance(services[service], unit, this.options.processes),
        );
        const brokers = [...launcher.brokerFaults.keys()].map(brokerInstance);
        const onBus = clusterOnBus({ host, bus, subjects }, [...brokers, ...instances]);
        return new Chaos({
          ...onBus,
          ask: (topic, to, data) =>
            brokers.includes(to) ? askBroker(launcher, topic, to.unit, data) : onBus.ask(topic, to, data),
        });
      },
    });
    await serveControl(control);
    if (this.initial) await control.load(this.initial);
    await this.saveClock();
    if (this.initial) await this.disk.remove(initialSnapshotFile);
  }

  async saveClock(): Promise<void> {
    if (this.time === undefined) return;
    const offsetMs = this.time.now() - this.time.real.clock.now();
    // Less is the time between the two readings.
    if (Math.abs(offsetMs) < 100) await this.disk.remove(clockFile);
    else await this.disk.writeFile(clockFile, Buffer.from(`${JSON.stringify({ offsetMs })}\n`));
  }
}

async function savedOffset(disk: Disk): Promise<Milliseconds | undefined> {
  const bytes = await disk.readFile(clockFile);
  const [, offset] = /"offsetMs":\s*(-?\d{1,15})\b/.exec(Buffer.from(bytes ?? []).toString()) ?? [];
  if (bytes && offset === undefined)
    throw new UsageError(`${clockFile} in the data directory is damaged; delete it to use the real time`);
  return offset === undefined ? undefined : Number(offset);
}
