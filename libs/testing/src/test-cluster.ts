import {
  type ApiObject,
  CustomResourceDefinition,
  type Draft,
  includesNodeLeases,
  type LookupKey,
  Pod,
  type ResourceType,
} from '@orrery/api/objects';
import { type Bus, Subjects } from '@orrery/bus';
import { type ApiWatcher, BusApiClient, createInformers, type Informer, type Informers } from '@orrery/client';
import {
  type ClusterCertificates,
  type LocalPodsListing,
  type ServicePlan,
  services,
  withRestoreTraits,
} from '@orrery/cluster';
import { type ClusterControl, serveControl } from '@orrery/control';
import type { ObjectReport, ProblemReport } from '@orrery/diagnosis';
import type { PluginSockets } from '@orrery/grpc/plugins';
import { type Diff, type History, type OperationJournal, saveRecording, type When } from '@orrery/history';
import type { LogLine, LogPage } from '@orrery/log-search';
import type { Kind, Operator, RunningOperator } from '@orrery/operator';
import {
  AdjustableTime,
  checkOptions,
  type Disk,
  type Host,
  invariant,
  type MemoryDisk,
  MemoryLogger,
  rule,
  type VirtualTime,
} from '@orrery/runtime';
import { type ApplyOptions, applyManifests, type Manifests } from './apply-manifests.ts';
import { checkedKey, checkSnapshot, checkWait, durationOf } from './check-options.ts';
import { ClusterKeeper } from './cluster-keeper.driver.ts';
import { ClusterSnapshot, digestOf } from './cluster-snapshot.ts';
import { containerLogs, type LogsOptions } from './container-logs.ts';
import type { EtcdCluster } from './etcd-cluster.driver.ts';
import { etcdUnit, keepEtcdData } from './etcd-disk.ts';
import { attachRecording } from './failure-recordings.driver.ts';
import { ObjectCopies } from './object-copies.ts';
import { type ClusterFetch, clusterFetch } from './other-clients/cluster-fetch.ts';
import { RawApi } from './raw-api.ts';
import { RegistryHistory } from './registry-history.ts';
import { Simulation, type SimulationRule, type TestPodRule } from './simulate.ts';
import { TestChaos } from './test-chaos.ts';
import { TestClock } from './test-clock.ts';
import type { TestClusterOptions } from './test-cluster-options.ts';
import type { TestClusterParts } from './test-cluster-parts.ts';
import { testControl } from './test-control.ts';
import { type Dashboard, type DashboardOptions, TestDashboard } from './test-dashboard.ts';
import { TestDiagnosis } from './test-diagnosis.ts';
import { TestLauncher } from './test-launcher.ts';
import { TestLocalPods } from './test-local-pods.driver.ts';
import type { TestLogQuery } from './test-log-search.ts';
import { TestLogSearch } from './test-log-search.ts';
import {
  type ClusterDiffOptions,
  type ClusterWhyOptions,
  type PastCluster,
  type Printable,
  TestPast,
} from './test-past.ts';
import { TestRealNodes } from './test-real-nodes.driver.ts';
import { recorderPlan, settledHistory, testJournal } from './test-recording.ts';
import { isServed, type ReconcilerFactory, TestedControllers } from './tested-controllers.ts';
import { markVersion } from './version-mark.ts';
import { ClusterWaits, callerOf, type ObjectWait, type WaitOptions } from './waits/cluster-waits.ts';

/** First token of all subjects of a test cluster. */
export const testClusterName = 'test';

/** A place in the cluster for a program of the test's own. */
export interface TestConnection {
  /** The clock, timers and logger to use. */
  readonly host: Host;
  /** A connection to the cluster's bus. */
  readonly bus: Bus;
  /** The cluster's NATS subjects. */
  readonly subjects: Subjects;
  /** The API, as an administrator. */
  readonly api: ApiWatcher;
}

/** A whole cluster inside a test. Services can be stopped, crashed and started again one by one. */
export class TestCluster {
  /** The API with all rights. */
  readonly api: ApiWatcher;
  /** Raw API requests and responses, with their status codes. */
  readonly raw: RawApi;
  /** For other client libraries, in virtual time. */
  readonly fetch: ClusterFetch;
  /** YAML for kubectl; set with the option `https`. */
  readonly kubeconfig: string | undefined;
  /** Where the API listens on loopback; set with the option `https`. */
  readonly apiPort: number | undefined;
  /** Where each API server listens, the first one's port first. */
  readonly apiPorts: readonly number[];
  /** All keys of the cluster. Of kubelets only with the option `https`. */
  readonly certificates: ClusterCertificates;
  /** What all services have logged, with `unit` among the fields. */
  readonly log = new MemoryLogger();
  /** Faults and experiments. */
  readonly chaos: TestChaos;
  /** Advances or pauses the cluster's time, also where that is real. */
  readonly clock: TestClock;
  private readonly control: ClusterControl;
  private readonly ownTime: VirtualTime | AdjustableTime;
  private readonly launcher: TestLauncher;
  private readonly subjects = new Subjects(testClusterName);
  private readonly admin: BusApiClient;
  private readonly waits: ClusterWaits;
  private readonly past: RegistryHistory;
  private readonly recorded: TestPast;
  private readonly diagnosis: TestDiagnosis;
  private readonly operations: OperationJournal;
  private readonly logSearch: TestLogSearch;
  private readonly localPods: TestLocalPods;
  private readonly realNodes: TestRealNodes | undefined;
  private readonly keeper: ClusterKeeper;
  private readonly bus: Bus;
  private readonly host: Host;
  private readonly connections: Bus[] = [];
  private readonly informers: Informers;
  private readonly copies = new ObjectCopies();
  private readonly controllers: TestedControllers = new TestedControllers(this);
  private readonly simulation = new Simulation(this);
  private hasLentInformer = false;
  private recorderStart: Promise<void> | undefined;
  private readonly dashboards = new TestDashboard(
    this,
    () => this.launcher.plans,
    (history) => this.diagnosis.present(history),
  );
  private etcdClosed: Promise<void> | undefined;

  constructor(private readonly parts: TestClusterParts) {
    this.ownTime = parts.time ?? parts.realTime ?? new AdjustableTime();
    this.launcher = new TestLauncher({
      ...parts,
      subjects: this.subjects,
      time: this.ownTime,
      // With the snapshot that it began from, whose uids the same seed would produce again.
      seed: [parts.seed, ...(parts.options?.from ? [digestOf(parts.options.from)] : [])].join('@'),
      log: this.log,
      settle: (work) => this.settle(work),
      complete: (plan) => this.withWebhooks(plan),
    });
    this.host = this.launcher.host;
    this.bus = parts.bus;
    this.admin = this.adminOn(this.bus, this.host);
    this.api = this.admin;
    this.localPods = new TestLocalPods(this.launcher.links.localPods, parts, this.admin);
    this.realNodes = parts.realNodes && new TestRealNodes(parts.realNodes, this.launcher);
    this.raw = new RawApi(this.bus, this.subjects, (work) => this.settle(work));
    this.fetch = clusterFetch(this.bus, this.subjects, this.host.timers);
    this.informers = createInformers({
      api: this.api,
      bus: this.bus,
      subjects: this.subjects,
      host: this.host,
      sharesObjects: true,
    });
    this.past = new RegistryHistory(this.bus, this.subjects);
    this.operations = testJournal(this.host, this.bus, this.subjects, (unit) => this.launcher.diskFor(unit));
    const isPaused = () => this.ownTime instanceof AdjustableTime && this.ownTime.isPaused;
    this.diagnosis = new TestDiagnosis({
      host: this.host,
      past: this.past,
      operations: this.operations,
      cluster: () => this.control.cluster,
      isPaused,
      hasBusControllers: () =>
        this.hasLentInformer || this.connections.length > 0 || parts.plans.some(({ definition }) => definition),
      logsOf: (node) => this.nodeDisk(node, 'logs'),
    });
    this.recorded = new TestPast({
      diagnosis: this.diagnosis,
      recording: () => this.recording(),
      apiServer: parts.plans.find((plan) => plan.service === 'apiserver')?.settings,
      clock: this.host.clock,
      logger: this.log.child({ unit: 'past' }),
    });
    this.waits = new ClusterWaits({
      time: parts.time,
      patience: durationOf('patience', parts.patience),
      isPaused,
      diagnosis: this.diagnosis,
      informers: this.informers,
      changes: () => this.past.lastChanges(),
      problems: () => this.controllers.problems,
    });
    const collectors = parts.plans.filter(({ service }) => service === 'log-collector').map(({ instance }) => instance);
    this.logSearch = new TestLogSearch(
      { bus: this.bus, subjects: this.subjects, host: this.host },
      collectors,
      this.waits,
    );
    this.keeper = new ClusterKeeper(parts.keep, parts.kubeconfig);
    this.kubeconfig = parts.kubeconfig;
    this.apiPorts = parts.apiPorts;
    this.apiPort = parts.apiPorts[0];
    this.certificates = parts.certificates;
    const planned = () =>
      this.launcher.plans.map((plan) => ({ unit: plan.unit, service: plan.definition ?? services[plan.service] }));
    this.chaos = new TestChaos(this, planned, parts.seed, parts.recordingDirectory, this.operations);
    const controlled = {
      operations: this.operations,
      kubernetesVersion: parts.options?.version,
      host: { ...this.host, ...this.host.real },
      bus: this.bus,
      subjects: this.subjects,
      units: () => this.launcher.plans.map(withRestoreTraits),
      isRunning: (unit: string) => this.launcher.service(unit) !== undefined,
      stop: (unit: string) => this.stop(unit),
      start: (unit: string) => this.start(unit),
      diskOf: (unit: string) => this.launcher.diskFor(unit),
      diagnose: (namespace?: string) => this.diagnosis.problems(namespace),
      chaos: () => this.chaos.connection(),
      localPods: this.launcher.links.localPods,
      runsProcess: (image: string) => this.launcher.links.localPods.isMapped(image),
      snapshotWarnings: () => this.launcher.links.volumeDirectory?.snapshotWarnings() ?? [],
    };
    this.control = testControl(controlled, this.ownTime, this.waits);
    this.clock = new TestClock(this.control, parts.time);
  }

  /** The cluster's clock; throws in a cluster that runs in real time. */
  get time(): VirtualTime {
    if (!this.parts.time) throw new Error('this cluster runs in real time; start it with { time: "virtual" }');
    return this.parts.time;
  }

  /** The etcd that keeps the objects; throws where storage members do. */
  get etcd(): EtcdCluster {
    if (!this.parts.etcd)
      throw new Error('storage members keep the objects of this cluster; start it with { storage: "etcd" }');
    return this.parts.etcd;
  }

  /** Names of all services, as `stop` and `start` take them: `storage-1`, `kubelet-node-1`. */
  get units(): string[] {
    return this.launcher.units;
  }

  /** Starts a service, or does nothing where it runs. Resolves too when it crashes meanwhile. */
  start(unit: string): Promise<void> {
    return this.launcher.start(unit);
  }

  /** Starts all services; `startCluster` calls it. */
  async startAll(): Promise<void> {
    const snapshot = this.parts.options?.from?.content;
    if (snapshot) this.simulation.continueAfter(snapshot);
    await this.localPods.start();
    await serveControl(this.control);
    await this.launcher.startAll(async () => {
      await markVersion(this.control.cluster);
      if (this.parts.disks.size > 0) await this.settle(this.control.recover());
      if (snapshot) await this.settle(this.control.load(snapshot));
    });
    await this.settle(this.informers.start());
  }

  /** Stops a service gracefully; its disk stays. Rejects for a name that is not among `units`, as `start` and `crash` do. */
  stop(unit: string): Promise<void> {
    return this.launcher.stop(unit);
  }

  /**
   * Ends a service as `kill -9` and a power cut do, between two steps of its work: its connections break, no timer of it fires, it keeps its leases, and
   * what it had not synced to disk is gone. One that still starts ends in the same way.
   */
  crash(unit: string): Promise<void> {
    return this.launcher.crash(unit);
  }

  /**
   * Cuts everybody off from the broker, as its crash does, until `startBroker`. Of the registry log up to `lostEntriesMax` of the last entries are
   * gone, as with a broker that had not synced them; of a NATS server's log all that came since its last start.
   */
  async crashBroker(options: { readonly lostEntriesMax?: number } = {}): Promise<void> {
    const isCount = (value: unknown) => typeof value === 'number' && value >= 0 && Math.floor(value) === value;
    checkOptions('cluster.crashBroker', options, {
      lostEntriesMax: rule.that('an integer of at least 0, or Infinity', isCount),
    });
    return this.parts.broker.crash(options.lostEntriesMax ?? 0);
  }

  /** Reconnects the services after `crashBroker`. */
  startBroker(): Promise<void> {
    return this.parts.broker.start();
  }

  /** What a running scheduler or controller manager has counted, in the Prometheus text format. For an API server ask `raw.get('/metrics')`. */
  metrics(unit: string): string {
    this.launcher.plan(unit);
    const running = this.launcher.service(unit);
    if (!running) throw new Error(`"${unit}" does not run`);
    return running.metrics();
  }

  /** The disk of a service, which outlives it: fill it up, or look at what is left on it. */
  disk(unit: string): MemoryDisk {
    this.launcher.plan(unit);
    const disk = this.launcher.disks.get(unit);
    if (!disk) throw new Error(`"${unit}" has never been started`);
    return disk;
  }

  /** The disks of all services, by unit, for a cluster that goes on where this one ends. */
  get disks(): ReadonlyMap<string, MemoryDisk> {
    return this.launcher.disks;
  }

  /** Where a simulated node has its containers' logs, or its pods' volumes. */
  nodeDisk(node: string, folder: 'logs' | 'volumes'): Disk {
    if (this.realNodes && folder === 'logs') return this.realNodes.logsOf(node);
    return this.launcher.links.nodeDisk(node, folder);
  }

  /** The sockets of a node, where a plugin that the test plays meets the kubelet. */
  pluginSockets(node: string): PluginSockets {
    return this.launcher.links.pluginSockets(node);
  }

  /** A host and a connection beside those of the services, until the cluster is closed. Each name has ids of its own. */
  async connect(name: string): Promise<TestConnection> {
    const host = this.launcher.hostOf(`test/${name}`);
    const bus = await this.parts.broker.connect('orrery');
    this.connections.push(bus);
    return { host, bus, subjects: this.subjects, api: this.adminOn(bus, host) };
  }

  /** Creates the definition of a custom resource, or that of a kind from `defineKind`. Resolves when the API serves its objects. */
  async define(kind: Draft<CustomResourceDefinition> | Pick<Kind, 'definition'>): Promise<void> {
    const definition = 'definition' in kind ? kind.definition : kind;
    const { name } = (await this.api.create(CustomResourceDefinition, definition)).metadata;
    await this.waitFor(CustomResourceDefinition, { namespace: '', name }, isServed);
  }

  /**
   * Applies manifests with server-side apply, and returns the stored objects in the order of the input. Namespaces, CRDs and service accounts go first;
   * resolves when the CRDs are served. Rejects with `ManifestError`, which names file and document.
   */
  async apply(manifests: Manifests, options: ApplyOptions = {}): Promise<ApiObject[]> {
    return this.settle(applyManifests({ api: this.admin, timers: this.host.timers }, manifests, options));
  }

  /** Creates a SimulatedPodRule, which says how the pods that it selects behave, running ones too. */
  simulate(rule: TestPodRule): Promise<SimulationRule> {
    return this.simulation.add(rule);
  }

  /** Containers of the image run a local binary from now on, as with the option `run`; running ones restart. Needs real time, and `https` or `run`. */
  mapImage(image: string, command: string | readonly string[]): Promise<void> {
    return this.localPods.map(image, command);
  }

  /** Containers of the image restart as simulated ones. Rejects if it is not mapped. */
  unmapImage(image: string): Promise<void> {
    return this.localPods.unmap(image);
  }

  /** The mapped images, the mode in which they run, and their running containers with host PIDs. */
  imageMappings(): LocalPodsListing {
    return this.launcher.links.localPods.list();
  }

  /** Runs controllers written with the SDK, with all rights, until the cluster is closed. Resolves when they work. */
  async run(...reconcilers: readonly ReconcilerFactory[]): Promise<void> {
    await this.settle(this.controllers.run(await this.connect('controllers'), reconcilers));
  }

  /** Applies the manifests of an operator and serves its webhooks; its reconcilers do not run. */
  install(operator: Operator): Promise<void> {
    return this.controllers.install(operator);
  }

  /** Installs an operator and runs one more instance of it, with only the rights of its manifests. Resolves when that works, or another one leads. */
  async deploy(operator: Operator): Promise<RunningOperator> {
    await this.install(operator);
    return this.controllers.start(operator);
  }

  /** Ends everything. Nothing of the cluster is left, not even a timer. */
  async close(): Promise<void> {
    this.clock.release();
    const abandoned = await this.waits.stop();
    await this.attachRecording(abandoned.at(-1));
    await this.keeper.close(abandoned, () => this.stopAll());
  }

  /** Closes the cluster at the end of the block of `await using cluster = await startCluster()`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private async stopAll(): Promise<void> {
    this.control.stop();
    await this.dashboards.close();
    await this.recorded.close();
    for (const warning of await this.settle(this.control.faults.deleteAll()))
      process.emitWarning(warning, 'FaultWarning');
    await this.chaos.close();
    await this.operations.close();
    await this.settle(this.controllers.stop());
    await this.settle(this.informers.stop());
    for (const connection of this.connections.splice(0)) await connection.close();
    await this.localPods.close(() => this.realNodes?.close() ?? this.launcher.stopAll());
    await this.bus.close();
    await this.parts.broker.stop();
    this.etcdClosed ??= this.closeEtcd();
    await this.etcdClosed;
  }

  private async closeEtcd(): Promise<void> {
    const { etcd } = this.parts;
    if (etcd === undefined) return;
    this.launcher.disks.set(etcdUnit, await keepEtcdData(etcd));
    await etcd.close();
  }

  /**
   * Waits until the object satisfies `condition`, moving virtual time as needed, and returns it. The condition gets `undefined` while the object does not
   * exist. After the timeout it rejects with a `ConditionNotMetError` that says what is wrong, and shows the object, what it owns, and their warning events.
   */
  async waitFor<T extends ApiObject>(
    type: ResourceType<T>,
    key: LookupKey,
    condition: (object: T | undefined) => boolean,
    options: WaitOptions = {},
  ): Promise<T | undefined> {
    checkWait('waitFor', type, condition, options);
    const wait = { type, key: checkedKey('waitFor', key, type), caller: callerOf(TestCluster.prototype.waitFor) };
    const [object] = await this.wait({ ...wait, holds: ([current]) => condition(current) }, options);
    return object;
  }

  /** As `waitFor`, for all objects of a resource. */
  async waitForAll<T extends ApiObject>(
    type: ResourceType<T>,
    condition: (objects: T[]) => boolean,
    options: WaitOptions = {},
  ): Promise<T[]> {
    checkWait('waitForAll', type, condition, options);
    return this.wait({ type, holds: condition, caller: callerOf(TestCluster.prototype.waitForAll) }, options);
  }

  /** A container's log, as `kubectl logs` prints it. Needs no `https`. */
  async logs(pod: LookupKey, options: LogsOptions = {}): Promise<string> {
    const key = checkedKey('logs', pod, Pod);
    return this.settle(containerLogs(this.api, (node) => this.nodeDisk(node, 'logs'), key, options));
  }

  /** Searches the recent logs of all pods, deleted ones included. Needs `logCollector`, which takes up to two seconds to store a line: see `waitForLog`. */
  searchLogs(query: TestLogQuery = {}): Promise<LogPage> {
    return this.logSearch.search(query);
  }

  /** Waits until a stored line matches, moving virtual time as needed, and returns the newest. Needs `logCollector`. Rejects with `ConditionNotMetError`. */
  async waitForLog(query: TestLogQuery, options: WaitOptions = {}): Promise<LogLine> {
    checkOptions('cluster.waitForLog', options, { timeout: rule.any });
    return this.logSearch.waitFor(query, this.timeoutOf(options));
  }

  /** The changes of objects so far, as the lines of `orrery events`: all, or those below a subject such as `registry.core.pods`. */
  events(subject = 'registry'): Promise<string[]> {
    return this.past.lines(subject);
  }

  /** The registry log's changes so far, one line each (revision, subject, digest of the event): for comparing two runs. */
  history(): Promise<string[]> {
    return this.past.digests();
  }

  /** The cluster's past, up to date at each query. Starts the recorder on first use, which then reads the log from its beginning. */
  async recording(): Promise<History> {
    if (!this.launcher.plans.some(({ service }) => service === 'recorder')) {
      const plan = recorderPlan(this.parts.recorder ?? {});
      this.launcher.plans.push(plan);
      this.recorderStart = this.start(plan.unit);
    }
    await this.recorderStart;
    await this.operations.flush();
    return settledHistory(this.bus, this.subjects, (work) => this.settle(work));
  }

  /** The cluster as it was at a revision, a time, or a duration ago by its own clock: `412`, `'10m'`. Rejects with `HistoryError`. */
  at(when: When): Promise<PastCluster> {
    return this.recorded.at(when);
  }

  /** The objects and fields that changed between two moments, with Secret values masked. Rejects with `HistoryError`. */
  async diff(from: When, to: When = 'now', options: ClusterDiffOptions = {}): Promise<Printable<Diff>> {
    checkOptions('cluster.diff', options, { type: rule.any, namespace: rule.string, all: rule.boolean });
    return this.recorded.diff(from, to, options);
  }

  /** What is wrong in the cluster or one namespace, grouped by root cause, as `orrery why` lists it. No virtual time passes. */
  async problems(options: { readonly namespace?: string } = {}): Promise<ProblemReport> {
    checkOptions('cluster.problems', options, { namespace: rule.string });
    return this.diagnosis.problems(options.namespace);
  }

  /** An object's diagnosis, and the chain of writes from a user's request to its last change or deletion, or to that of one field. Rejects with `HistoryError`. */
  async why<T extends ApiObject>(
    type: ResourceType<T>,
    key: LookupKey,
    field?: string,
    options: ClusterWhyOptions = {},
  ): Promise<Printable<ObjectReport>> {
    checkOptions('cluster.why', options, { at: rule.any });
    return this.recorded.why(type, key, field, options);
  }

  /** Writes the cluster's past to one file, with Secret values masked, for `orrery dashboard FILE`. */
  async saveRecording(file: string): Promise<void> {
    await saveRecording(await this.recording(), file);
  }

  /** Serves the dashboard on a free loopback port until the cluster is closed. Each call returns a new one-time address. */
  async dashboard(options: DashboardOptions = {}): Promise<Dashboard> {
    checkOptions('cluster.dashboard', options, { user: rule.string, path: rule.any });
    return this.dashboards.open(options);
  }

  /** An informer that has synced. */
  async informer<T extends ApiObject>(type: ResourceType<T>): Promise<Informer<T>> {
    this.hasLentInformer = true;
    if (includesNodeLeases(type, '')) this.host.timers.preventSkips?.();
    const informer = this.informers.for(type);
    await this.settle(this.informers.start());
    return this.copies.viewOf(informer);
  }

  /** Waits until no controller has work left. With `work`: moves virtual time until that is done. */
  settle(): Promise<void>;
  settle<R>(work: Promise<R>): Promise<R>;
  settle(...work: [Promise<unknown>?]): Promise<unknown> {
    if (work.length > 0) return this.waits.settle(work[0] as Promise<unknown>);
    const options = { quietPeriod: this.apiPort === undefined ? '0s' : undefined };
    return this.waits.settle(this.control.settle(options, new AbortController().signal));
  }

  /** All objects and the time. */
  async snapshot(): Promise<ClusterSnapshot> {
    const { from: _, nodes: __, disks: ___, startTime: ____, https, ...options } = this.parts.options ?? {};
    this.warnOfSnapshots();
    return new ClusterSnapshot(await this.settle(this.control.snapshot()), {
      ...options,
      ...this.localPods.options,
      https: Boolean(https),
    });
  }

  /** Resets all objects and the clock. Revisions keep growing, so informers stay correct. */
  async restore(snapshot: ClusterSnapshot): Promise<void> {
    checkSnapshot('cluster.restore', snapshot);
    this.simulation.continueAfter(snapshot.content);
    this.warnOfSnapshots();
    for (const warning of (await this.control.restore(snapshot.content)).warnings)
      process.emitWarning(warning, 'FaultWarning');
  }

  /** An independent cluster with the objects, time and options of this one, but without the test's own controllers. Close it too. */
  async fork(options: TestClusterOptions = {}): Promise<TestCluster> {
    invariant(this.parts.startAnother !== undefined, 'only a cluster from startCluster can be forked');
    return this.parts.startAnother({ ...options, from: await this.snapshot() });
  }

  private warnOfSnapshots(): void {
    for (const warning of this.control.cluster.snapshotWarnings?.() ?? [])
      process.emitWarning(warning, 'SnapshotWarning');
  }

  private async wait<T extends ApiObject>(wait: Omit<ObjectWait<T>, 'timeout'>, options: WaitOptions): Promise<T[]> {
    const timeout = this.timeoutOf(options);
    try {
      return await this.waits.forObjects({ ...wait, timeout });
    } catch (error) {
      await this.attachRecording(error);
      await this.keeper.afterFailure(error);
      throw error;
    }
  }

  private timeoutOf(options: WaitOptions): number {
    const given = options.timeout ?? (this.parts.time && this.parts.patience);
    return given === undefined ? Number.POSITIVE_INFINITY : durationOf('timeout', given);
  }

  private async attachRecording(error: unknown): Promise<void> {
    const directory = this.parts.recordingDirectory;
    if (directory && error instanceof Error)
      await attachRecording(error, directory, (file) => this.saveRecording(file));
  }

  private withWebhooks(plan: ServicePlan): ServicePlan {
    if (plan.service !== 'apiserver') return plan;
    return { ...plan, settings: { ...plan.settings, localWebhooks: this.controllers.webhooks } };
  }

  private adminOn(bus: Bus, { timers }: Host): BusApiClient {
    return new BusApiClient(bus, this.subjects, 'system:admin', { timers });
  }
}
