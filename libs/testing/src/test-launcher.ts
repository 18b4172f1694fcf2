import { type Bus, busUserName, type Subjects } from '@orrery/bus';
import {
  hostInTime,
  InProcessLinks,
  launchInProcess,
  loadCodeOfPlan,
  mortalBus,
  rightsInMemory,
  type ServicePlan,
  startStage,
} from '@orrery/cluster';
import {
  AdjustableTime,
  adjustableHost,
  didYouMean,
  forEachBounded,
  type Host,
  Life,
  type Logger,
  MemoryDisk,
  mortalHost,
  realTimerHost,
  type VirtualTime,
  virtualHost,
} from '@orrery/runtime';
import type { RunningService } from '@orrery/service';
import { Supervisor } from './supervisor.ts';
import type { TestClusterParts } from './test-cluster-parts.ts';

interface TestLauncherParts extends Pick<TestClusterParts, 'plans' | 'disks' | 'broker' | 'realNodes'> {
  readonly subjects: Subjects;
  readonly time: VirtualTime | AdjustableTime;
  /** All ids and random numbers follow from it. */
  readonly seed: string;
  readonly log: Logger;
  /** Moves virtual time until `work` is done. */
  settle<R>(work: Promise<R>): Promise<R>;
  /** Adds live objects to a plan's settings, at each start. */
  complete(plan: ServicePlan): ServicePlan;
}

/** Of nodes' services. More requests at once would only wait in the API server's queues, and outlive the young generation of the heap. */
const startsMax = 32;

/** Starts, stops and crashes the services of a test cluster, and owns their hosts and disks. An unknown instance is an error that lists the known ones. */
export class TestLauncher {
  /** Grows by the services that start on first use. */
  readonly plans: ServicePlan[];
  readonly disks: Map<string, MemoryDisk>;
  readonly links = new InProcessLinks(() => ({
    plans: this.plans,
    subjects: this.parts.subjects,
    logger: this.parts.log,
    host: () => this.hostOf('simulated-network'),
    connect: () => this.parts.broker.connect('orrery'),
  }));
  /** The host of the test itself. */
  readonly host: Host;
  private readonly supervisor: Supervisor;
  private readonly starts = new Map<string, number>();
  /** Of each service that runs or starts. */
  private readonly lives = new Map<string, Life>();
  private readonly running = new Map<string, { readonly service: RunningService; readonly bus: Bus }>();

  constructor(private readonly parts: TestLauncherParts) {
    this.plans = [...parts.plans];
    this.disks = new Map(parts.disks);
    this.host = this.hostOf('test');
    const supervised = { crash: (unit: string) => this.crash(unit), launch: (unit: string) => this.launch(unit) };
    this.supervisor = new Supervisor(supervised, this.host.timers, parts.log);
  }

  get units(): string[] {
    return this.plans.map(({ unit }) => unit);
  }

  /** Starts stage by stage: a kubelet that started before its runtime would have to retry, and virtual time would pass. */
  async startAll(afterApiServers: () => Promise<void>): Promise<void> {
    // Otherwise a service that an earlier cluster of this process has loaded would overtake the others, and change the history.
    await Promise.all(this.plans.map(loadCodeOfPlan));
    const stageOf = (service: string) => startStage(service === 'container-runtime' ? 'apiserver' : service);
    const inStage = (stage: number) => this.plans.filter(({ service }) => stageOf(service) === stage);
    await this.startTogether(inStage(0));
    await this.startTogether(inStage(1));
    await afterApiServers();
    if (await this.links.assignNodes(this.host))
      await this.startTogether(inStage(2).filter(({ service }) => service !== 'controller-manager'));
    await this.startTogether(inStage(2).filter(({ unit }) => !this.lives.has(unit)));
  }

  async stopAll(): Promise<void> {
    await this.parts.settle(this.links.routing.stop());
    for (const unit of this.units.reverse()) await this.stop(unit);
    // Killed by a fault, and still starting.
    for (const life of this.lives.values()) life.end();
  }

  start(unit: string): Promise<void> {
    this.supervisor.release(unit);
    return this.launch(unit, this.parts.settle);
  }

  async stop(unit: string): Promise<void> {
    this.plan(unit);
    this.supervisor.release(unit);
    const running = this.running.get(unit);
    this.running.delete(unit);
    if (!running) return;
    this.lives.delete(unit);
    await this.parts.settle(running.service.stop());
    await running.bus.close();
  }

  async crash(unit: string): Promise<void> {
    this.plan(unit);
    this.supervisor.release(unit);
    this.lives.get(unit)?.end();
    this.running.delete(unit);
    if (this.lives.delete(unit)) this.disks.get(unit)?.crash();
  }

  /** `undefined` unless the instance is running. */
  service(unit: string): RunningService | undefined {
    return this.running.get(unit)?.service;
  }

  plan(unit: string): ServicePlan {
    const plan = this.plans.find((candidate) => candidate.unit === unit);
    if (plan) return plan;
    const { units } = this;
    throw new Error(`there is no "${unit}" in this cluster; there are ${units.join(', ')}${didYouMean(unit, units)}`);
  }

  diskFor(unit: string): MemoryDisk {
    return this.disks.getOrInsertComputed(unit, () => new MemoryDisk());
  }

  hostOf(unit: string, plan?: ServicePlan): Host {
    const { seed, time, log, realNodes } = this.parts;
    const start = (this.starts.get(unit) ?? 0) + 1;
    this.starts.set(unit, start);
    // Each start has new ids: with those of its earlier life, a service would be taken for that one.
    const own = { seed: `${seed}/${unit}/${start}`, disk: this.diskFor(unit) };
    const logger = log.child({ unit });
    const ofNodes = realNodes && { processes: realNodes.processes };
    const host = { ...virtualHost(time instanceof AdjustableTime ? own : { ...own, time }), ...ofNodes, logger };
    if (plan) return hostInTime(plan, host, time);
    if (!(time instanceof AdjustableTime)) return host;
    return unit === 'test' || unit === 'test/chaos' ? realTimerHost(host, time) : adjustableHost(host, time);
  }

  /** Waits for all even where one fails, so that each can be stopped. */
  private async startTogether(plans: readonly ServicePlan[]): Promise<void> {
    const start = ({ unit }: ServicePlan) => this.start(unit);
    // A user's service may wait for any other.
    const { bounded = [], others = [] } = Object.groupBy(plans, ({ role, definition }) =>
      typeof role === 'object' && !definition ? 'bounded' : 'others',
    );
    const starts = await Promise.allSettled([...others.map(start), forEachBounded(bounded, startsMax, start)]);
    for (const outcome of starts) if (outcome.status === 'rejected') throw outcome.reason;
  }

  /** `wait` may move time for the start. */
  private async launch(unit: string, wait = <R>(work: Promise<R>) => work): Promise<void> {
    const plan = this.plan(unit);
    if (this.running.has(unit)) return;
    const machine = this.hostOf(unit, plan);
    const life = new Life(machine.timers);
    this.lives.set(unit, life);
    const connection = await this.parts.broker.connect(
      busUserName(plan.role),
      rightsInMemory([plan], this.parts.subjects, plan.role),
    );
    if (life.isOver) return connection.close();
    const host = mortalHost(machine, life);
    const bus = mortalBus(connection, life);
    const process = this.supervisor.controlOf(unit, life);
    const context = { host, bus, subjects: this.parts.subjects, instance: plan.instance, process };
    const stuck = new AbortController();
    try {
      const facts = { processId: 0, version: 'test' };
      const launch = launchInProcess(this.parts.complete(plan), context, this.links, facts, stuck.signal);
      const service = await wait(Promise.race([launch, endOf(life)]));
      if (service && !life.isOver) this.running.set(unit, { service, bus });
    } catch (error) {
      this.lives.delete(unit);
      stuck.abort();
      await bus.close();
      throw error;
    }
  }
}

function endOf(life: Life): Promise<undefined> {
  return new Promise((resolve) => life.onEnd(() => resolve(undefined)));
}
