import { availableParallelism } from 'node:os';
import type { Bus, Subjects } from '@orrery/bus';
import { FileDisk, type Host, type Processes } from '@orrery/runtime';
import type { Unit } from '@orrery/service';
import type { ClusterLayout } from '../cluster-plan/cluster-layout.ts';
import type { ServicePlan } from '../cluster-plan/cluster-plan.ts';
import type { ChildProcesses } from './child-processes.ts';
import { lastErrorIn } from './last-error.ts';
import { ProcessUnit, type ServiceCommand, type SpawnedService } from './process-unit.ts';
import { askStatus, awaitStatus } from './service-status.ts';
import { SharedProcess } from './shared-process.driver.ts';
import { type SharedProcessFile, sharedProcessName } from './shared-process-messages.ts';
import { sharingPlans } from './sharing-plans.ts';
import { spawnAwaitingStart } from './spawn-with-channel.driver.ts';
import { startStage } from './start-stage.ts';
import { ProcessHolds } from './watchdog/process-holds.driver.ts';
import type { Watchdog } from './watchdog/watchdog.ts';
import { watchedService } from './watchdog/watched-service.ts';

export interface ServiceProcessesParts {
  readonly layout: ClusterLayout;
  readonly host: Host;
  readonly childProcesses: Processes;
  readonly children: ChildProcesses;
  readonly subjects: Subjects;
  readonly watchdog: Watchdog | undefined;
  bus(): Bus;
  serviceCommand(plan: ServicePlan | typeof sharedProcessName): ServiceCommand;
}

/** Spawns the services of a launcher with `--processes`. */
export class ServiceProcesses {
  /** Of the units that have no process of their own, by their names. */
  readonly shared = new Map<string, SharedProcess>();
  /** Spawned before their turn, by the names of their units. */
  private readonly waiting = new Map<string, Promise<SpawnedService>>();
  /** The units that have had a process. */
  private readonly spawned = new Set<string>();
  private isStopped = false;

  constructor(private readonly parts: ServiceProcessesParts) {}

  /** Its file lists the instances in it, for the launcher of an upgrade. */
  async prepareShared(plans: readonly ServicePlan[]): Promise<void> {
    const { layout, host, watchdog, children, serviceCommand } = this.parts;
    const command = serviceCommand(sharedProcessName);
    const shared = new SharedProcess({
      command: { ...command, args: [...command.args, layout.root] },
      logFile: layout.logFile(sharedProcessName),
      host,
      watchdog,
      onProcess: (processId) => children.note(sharedProcessName, processId),
    });
    const file: SharedProcessFile = { units: sharingPlans(plans).map(({ unit }) => unit) };
    for (const unit of file.units) this.shared.set(unit, shared);
    await new FileDisk(layout.root).writeFile(`run/${sharedProcessName}.json`, Buffer.from(JSON.stringify(file)));
  }

  unitOf(plan: ServicePlan): Unit {
    const { host, layout, children, subjects, bus } = this.parts;
    const shared = this.shared.get(plan.unit);
    return new ProcessUnit({
      ...host,
      service: plan.service,
      instance: plan.unit,
      logFile: layout.logFile(plan.unit),
      spawn: async () => {
        const waiting = this.waiting.get(plan.unit);
        this.waiting.delete(plan.unit);
        this.spawned.add(plan.unit);
        return shared?.spawn(plan) ?? waiting ?? this.spawnWatched(plan);
      },
      lastError: async () => {
        const log = await new FileDisk(layout.logs).readFile(`${plan.unit}.log`);
        return log && lastErrorIn(Buffer.from(log).toString('utf8'));
      },
      health: () => askStatus(bus(), subjects.status(plan.service, plan.instance)),
      ...(!shared && { onProcess: (processId) => children.note(plan.unit, processId) }),
    });
  }

  /**
   * Lets services load their code while they wait for storage and the API servers, in the order of `plans`. One core is left
   * to those. A failure shows in the start of its unit.
   */
  preload(plans: readonly ServicePlan[]): void {
    const queue = plans.filter(({ service }) => startStage(service) > 0).values();
    const work = async () => {
      for (const plan of queue) {
        if (this.isStopped) return;
        if (!this.spawned.has(plan.unit)) await this.preloadOne(plan).catch(() => undefined);
      }
    };
    for (let lane = 0; lane < Math.max(1, availableParallelism() - 1); lane++) void work();
  }

  /** After the units have stopped. */
  async stop(): Promise<void> {
    this.isStopped = true;
    const kill = (child: SpawnedService) => {
      child.kill('SIGKILL');
      return child.exited;
    };
    await Promise.allSettled([...this.waiting.values()].map((spawning) => spawning.then(kill)));
    this.waiting.clear();
    for (const shared of new Set(this.shared.values())) await shared.stop();
  }

  private async preloadOne(plan: ServicePlan): Promise<unknown> {
    const shared = this.shared.get(plan.unit);
    if (shared) return shared.preload(plan);
    if (!this.parts.serviceCommand(plan).awaitsStart) return undefined;
    const spawning = this.spawnWatched(plan);
    this.waiting.set(plan.unit, spawning);
    return (await spawning).loaded;
  }

  private async spawnWatched(plan: ServicePlan): Promise<SpawnedService> {
    const { watchdog, subjects, layout, bus } = this.parts;
    if (!watchdog) return this.spawn(plan);
    const holds = new ProcessHolds(layout.logFile(plan.unit), layout.serviceFile(plan.unit));
    await holds.prepare();
    return watchedService(await this.spawn(plan), { watchdog, plan, holds, bus: bus(), subjects });
  }

  private async spawn(plan: ServicePlan): Promise<SpawnedService> {
    const { host, layout, childProcesses, subjects, bus, serviceCommand } = this.parts;
    const command = serviceCommand(plan);
    const args = [...command.args, layout.serviceFile(plan.unit)];
    const log = { file: layout.logFile(plan.unit) };
    if (command.awaitsStart) return spawnAwaitingStart({ ...command, args }, log.file);
    const options = { ...(command.env && { env: command.env }), stdout: log, stderr: log, detached: true };
    const child = await childProcesses.spawn(command.program, args, options);
    const subject = subjects.status(plan.service, plan.instance);
    return {
      pid: child.pid,
      exited: child.exited,
      kill: (signal) => child.kill(signal),
      ready: (gone) => awaitStatus(bus(), subject, child.pid, host.timers, gone),
    };
  }
}
