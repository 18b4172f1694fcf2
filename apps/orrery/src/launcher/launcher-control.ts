import type { ChaosCluster } from '@orrery/chaos';
import { BusApiClient } from '@orrery/client';
import {
  type ClusterCertificates,
  type ClusterLauncher,
  type ClusterLayout,
  obstacleTo,
  services,
  UsageError,
  withRestoreTraits,
} from '@orrery/cluster';
import {
  adjustableClock,
  ClusterControl,
  interruptedRestore,
  openSnapshot,
  type RestoreOutcome,
  restoreIntentFile,
  type Snapshot,
  serveControl,
} from '@orrery/control';
import { RemoteHistory } from '@orrery/history';
import { VolumeDirectory } from '@orrery/kubelet';
import {
  AdjustableTime,
  type Disk,
  FileDisk,
  formatTime,
  type Host,
  type Logger,
  parseStartTime,
  sleepOrStop,
} from '@orrery/runtime';
import { ClusterHosts } from '../channels/hosts/cluster-hosts.driver.ts';
import { initialSnapshotFile } from '../data-directory/initial-snapshot.ts';
import { readRecord } from '../data-directory/record-file.driver.ts';
import { localPodsDirectory } from '../data-directory/run-choice-file.driver.ts';
import { snapshotVault } from '../data-directory/snapshot-vault.driver.ts';
import { repeatedContainers } from '../nodes/volume-data/snapshot-pods.ts';
import type { ResolvedOptions } from '../options/up-options.ts';
import { readClock, writeClock } from './stored-clock.ts';

/** The control API of a launcher's cluster. */
export class LauncherControl {
  private control: ClusterControl | undefined;

  private constructor(
    private readonly options: ResolvedOptions,
    private readonly disk: Disk,
    /** `undefined` where the services use the host's clock. */
    readonly time: AdjustableTime | undefined,
    private readonly initial: Snapshot | undefined,
    private readonly logger: Logger,
    /** What this start completes of an operation that was interrupted. */
    readonly notices: readonly string[],
  ) {}

  /** `disk` is the data directory. Throws `UsageError` and `SnapshotError`. */
  static async open(options: ResolvedOptions, disk: Disk, host: Host): Promise<LauncherControl> {
    const bytes = await disk.readFile(initialSnapshotFile);
    const vault = snapshotVault(options);
    const initial = bytes && (await openSnapshot(bytes, initialSnapshotFile, vault));
    const reason = obstacleTo('clock', options);
    if (reason && options.startTime) throw new UsageError(`--start-time cannot set this cluster's clock: ${reason}`);
    const [stored, restoring] = [await readClock(disk), await interruptedRestore(disk, vault)];
    const start = stored ? host.clock.now() + stored.offsetMs : parseStartTime(options.startTime ?? '');
    const snapshot = initial ?? restoring;
    const time = reason
      ? undefined
      : new AdjustableTime(snapshot?.followsRealTime ? undefined : (snapshot?.timeMs ?? start));
    const notices = restoring ? ['a restore was interrupted; this start completes it'] : [];
    if (time && stored?.isAdvancing && !restoring)
      notices.push(
        `an advance was interrupted; the clock is set to its end, ${formatTime(time.now())}, as if the cluster had been down until then`,
      );
    const control = new LauncherControl(options, disk, time, initial, host.logger, notices);
    if (restoring && !control.isOn)
      throw new UsageError(
        `an interrupted restore needs --control-api on; or delete ${restoreIntentFile} in the data directory to keep the partly restored objects`,
      );
    for (const notice of notices) host.logger.warn('interrupted operation', { notice });
    return control;
  }

  get isOn(): boolean {
    return this.options.controlApi ?? this.options.containers === 'simulated';
  }

  /** Once the API servers run, and before the other services start. */
  async start(launcher: ClusterLauncher, layout: ClusterLayout, host: Host, keys: ClusterCertificates): Promise<void> {
    if (!this.isOn) return;
    const { bus, subjects } = launcher;
    const unitOf = (name: string) => launcher.allUnits.find(({ instance }) => instance === name);
    const { containers, runtimeSocket, nodeIps } = this.options;
    const volumes =
      containers === 'runc' && !runtimeSocket && !nodeIps
        ? (await import('./remove-containers.ts')).launcherVolumes(launcher, layout, host, this.options)
        : undefined;
    const addresses =
      containers === 'runc'
        ? new (await import('./published-ports/service-addresses.ts')).ServiceAddresses(
            new BusApiClient(bus, subjects, 'system:admin', { timers: host.timers }),
            host,
          )
        : undefined;
    const control: ClusterControl = new ClusterControl({
      volumes,
      addressOf: addresses && ((port) => addresses.addressOf(port)),
      host,
      bus,
      subjects,
      kubernetesVersion: this.options.kubernetesVersion,
      disk: this.disk,
      vault: snapshotVault(this.options),
      operations: launcher.operations,
      clock: this.time ? adjustableClock(this.time) : (obstacleTo('clock', this.options) ?? ''),
      saveClock: (ahead) => writeClock(this.disk, this.time, ahead),
      problems: async () =>
        (await launcher.status())
          .filter(({ healthy }) => !healthy)
          .map(({ instance, state, message }) => `${instance}: ${message || state}`),
      diagnose: async (namespace) => {
        const { liveProblems } = await import('./live-diagnosis.ts');
        const api = new BusApiClient(bus, subjects, 'system:admin', { timers: host.timers, attemptsMax: 1 });
        const { stoppedUnits } = await import('@orrery/diagnosis');
        const isTest = Boolean(readRecord(layout.root).lifetime?.ephemeral);
        const known = { nowMs: control.now, stoppedServices: await stoppedUnits(control.cluster, { isTest }) };
        return liveProblems(
          { ...known, api, history: new RemoteHistory(bus, subjects), kubeconfig: layout.kubeconfig },
          namespace,
        );
      },
      snapshotWarnings: (snapshot) =>
        (snapshot && volumes?.warningsOf(snapshot)) ??
        new VolumeDirectory(localPodsDirectory(layout.root)).snapshotWarnings(),
      snapshotNotices: (snapshot) => (volumes && snapshot.volumes ? repeatedContainers(snapshot) : []),
      localPods: launcher.localPods,
      runsProcess: (image) => containers === 'runc' || launcher.localPods.isMapped(image),
      clockChanged: () => this.saveClock(),
      wait: (duration, signal) => sleepOrStop(host.timers, duration, signal),
      units: () =>
        launcher.allPlans.map((plan) =>
          plan.definition ? { ...plan, restartsOnRestore: true } : withRestoreTraits(plan),
        ),
      isRunning: async (unit) => (await unitOf(unit)?.status())?.state !== 'stopped',
      stop: (unit) => launcher.unit(unit).stop(),
      start: (unit) => launcher.unit(unit).start(),
      diskOf: (unit) => new FileDisk(layout.service(unit)),
      chaos: async () => {
        const { brokerInstance, Chaos, clusterOnBus, serviceInstance } = await import('@orrery/chaos');
        const { askBroker } = await import('./verbs/relay-chaos.ts');
        const instances = launcher.allPlans.map(({ service, unit, definition }) =>
          serviceInstance(definition ?? services[service], unit, this.options.processes),
        );
        const brokers = [...launcher.brokerFaults.keys()].map(brokerInstance);
        const onBus = clusterOnBus({ host, bus, subjects }, [...brokers, ...instances]);
        const own: ChaosCluster = {
          ...onBus,
          operations: launcher.operations,
          ask: (topic, to, data) =>
            brokers.includes(to) ? askBroker(launcher, topic, to.unit, data) : onBus.ask(topic, to, data),
        };
        if (!nodeIps) return new Chaos(own);
        const { acrossHosts } = await import('../channels/hosts/chaos-across-hosts.ts');
        return new Chaos(await acrossHosts(own, new ClusterHosts(layout.root)));
      },
    });
    this.control = control;
    await control.recover();
    if (this.initial) await this.load(control, this.initial, keys);
    else if (control.cluster.vault) await this.encryptSnapshots(control);
    await this.saveClock();
    if (this.initial) await this.disk.remove(initialSnapshotFile);
    await volumes?.discardStaged();
    await serveControl(control);
    await bus.serve(subjects.fork(), async ({ data }) =>
      (await import('./fork-for-dashboard.driver.ts')).forkForDashboard(layout.root, data),
    );
  }

  /** A copy has new keys, so the snapshot that it can return to needs them too. A dump of another cluster has none of ours. */
  private async load(control: ClusterControl, initial: Snapshot, keys: ClusterCertificates): Promise<void> {
    if (initial.origin?.kind === 'import') return control.load(initial);
    const { withOwnKeys } = await import('./own-keys.ts');
    const own = { certificateAuthority: keys.authority.certificate, serviceAccountKey: keys.serviceAccountKey };
    await control.snapshots.rewrite((snapshot) => withOwnKeys(snapshot, own));
    await control.load(withOwnKeys(initial, own));
  }

  /** They may be from before the encryption was turned on, or have a key that is about to be retired. */
  private async encryptSnapshots({ snapshots }: ClusterControl): Promise<void> {
    await snapshots.rewrite().catch((error: unknown) => this.logger.warn('snapshots not encrypted again', { error }));
  }

  /** Once all services have started: waits for the pods of the snapshot that this cluster began with, as a restore does. */
  async awaitInitialPods(): Promise<RestoreOutcome> {
    return (this.initial && (await this.control?.awaitLoaded(this.initial))) ?? { unready: [], stale: [], notices: [] };
  }

  /** Before the services stop, which wait for timers of their own. An unfinished restore is left to the next start. */
  async stop(): Promise<void> {
    this.control?.stop();
    await this.control?.idle();
    this.time?.resume();
  }

  /** Does not throw: what was stored before is not behind the clock. */
  async saveClock(): Promise<void> {
    await writeClock(this.disk, this.time).catch((error: unknown) => this.logger.warn('clock not saved', { error }));
  }
}
