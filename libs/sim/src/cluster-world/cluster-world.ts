import { type Bus, Subjects } from '@orrery/bus';
import { BusApiClient } from '@orrery/client';
import { InProcessLinks, nodeNames } from '@orrery/cluster';
import {
  errorMessage,
  type Host,
  Life,
  type Milliseconds,
  SeededRandom,
  VirtualTime,
  virtualHost,
} from '@orrery/runtime';
import type { Finding } from '@orrery/testing/trials';
import { isBug } from '../checker/violation.ts';
import { Disturbances } from '../cluster-model/disturbances.ts';
import { StoredObjects } from '../cluster-model/stored-objects.ts';
import { type Topology, topologyOf } from '../cluster-model/topology.ts';
import { Machine, type Program } from '../machine/machine.ts';
import { SimulatedNetwork } from '../network/simulated-network.ts';
import { Candidates } from './candidates.ts';
import { NodeRuntimes } from './node-runtimes.ts';
import { Timeline } from './timeline.ts';

/** Until a process that could not start is started again. */
const restartMs = 1_000;

export type ClusterMachine = Machine<Program>;

/** The machines, network and time of one run. Each process has a machine of its own. */
export class ClusterWorld {
  readonly time = new VirtualTime();
  readonly subjects = new Subjects('sim');
  readonly links: InProcessLinks = new InProcessLinks(() => ({
    plans: [],
    subjects: this.subjects,
    logger: this.client.host.logger,
    host: () => this.client.host,
    connect: async () => this.client.bus,
  }));
  readonly objects = new StoredObjects();
  readonly candidates = new Candidates();
  readonly timeline = new Timeline(this.time);
  readonly disturbances = new Disturbances(this.time);
  readonly machines: ClusterMachine[] = [];
  readonly topology: Topology;
  readonly nodes: readonly string[];
  readonly network: SimulatedNetwork;
  readonly runtimes: NodeRuntimes;
  /** The administrator's connection. No partition cuts it off. */
  readonly client: { host: Host; bus: Bus; subjects: Subjects; api: BusApiClient };
  /** The first check that failed. Time stops there. */
  finding: Finding | undefined;
  private readonly life = new Life(this.time);

  constructor(readonly seed: number) {
    const { time, subjects, life } = this;
    this.topology = topologyOf(seed);
    this.nodes = nodeNames(this.topology.nodes);
    this.runtimes = new NodeRuntimes(this.links, this.nodes);
    const random = new SeededRandom(`${seed}/network`);
    this.network = new SimulatedNetwork({ time, random, watch: (sent) => this.candidates.see(sent) });
    const host = virtualHost({ seed: `${seed}/client`, time });
    const bus = this.network.connect('client', life, host.logger);
    this.client = { host, bus, subjects, api: new BusApiClient(bus, subjects, 'system:admin', { timers: time }) };
  }

  get ended(): AbortSignal {
    return this.life.death;
  }

  addMachine(name: string, program: (host: Host, bus: Bus) => Program): ClusterMachine {
    const { seed, time, network } = this;
    const machine = new Machine({
      name,
      seed,
      time,
      network,
      program,
      log: (_machine, _level, _message, { error }) => this.failIfBug(name, error),
      died: (dead, reason) => this.restart(dead, reason),
    });
    this.machines.push(machine);
    return machine;
  }

  fail(headline: string, detail: string, cause?: unknown): void {
    this.finding ??= { headline, detail, cause };
  }

  /** Lets time pass until the condition holds. False after the timeout, or once a check has failed. */
  async runUntil(condition: () => boolean, timeout: Milliseconds): Promise<boolean> {
    let isOver = false;
    const timer = this.time.after(timeout, () => {
      isOver = true;
    });
    await this.time.runUntil(() => isOver || this.finding !== undefined || condition(), { limit: timeout + 1 });
    timer.cancel();
    return this.finding === undefined && condition();
  }

  async runFor(duration: Milliseconds): Promise<void> {
    await this.runUntil(() => false, duration);
  }

  /** Lets time pass until the work is done. The check of that name fails if it rejects or takes too long. */
  async complete(check: string, work: Promise<unknown>, timeout: Milliseconds): Promise<void> {
    let isDone = false;
    const done = (): void => {
      isDone = true;
    };
    work.then(done, (error: unknown) => this.fail(check, errorMessage(error), error));
    if (!(await this.runUntil(() => isDone, timeout))) this.fail(check, `timed out after ${timeout / 1000}s`);
  }

  end(): void {
    for (const machine of this.machines) machine.kill({ power: false });
    this.life.end();
  }

  private restart(machine: ClusterMachine, reason: unknown): void {
    this.timeline.add('controller', `${machine.name} did not start: ${errorMessage(reason)}`);
    this.failIfBug(machine.name, reason);
    machine.kill({ power: true });
    this.time.after(restartMs, () => machine.start());
  }

  private failIfBug(machine: string, error: unknown): void {
    if (error instanceof Error && isBug(error)) this.fail('no programming error', `${machine}: ${error.stack}`, error);
  }
}
