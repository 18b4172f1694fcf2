import type { ChildProcess as NodeChild } from 'node:child_process';
import { once } from 'node:events';
import { AbortedError, type Host, type Milliseconds, type ProcessExit } from '@orrery/runtime';
import type { ServicePlan } from '../cluster-plan/service-plan.ts';
import type { ServiceCommand, SpawnedService } from './process-unit.ts';
import { type InstanceOrder, type InstanceReport, ping, sharedProcessName } from './shared-process-messages.ts';
import { exitOf, spawnWithChannel } from './spawn-with-channel.driver.ts';
import { ProcessHolds } from './watchdog/process-holds.driver.ts';
import type { Watchdog } from './watchdog/watchdog.ts';

/** A process that takes longer to kill an instance, or to exit, hangs. It is killed with all its instances. */
const responseTimeout: Milliseconds = 10_000;

export interface SharedProcessParts {
  readonly command: ServiceCommand;
  /** For what belongs to no instance, such as Node's crash report. */
  readonly logFile: string;
  readonly host: Pick<Host, 'timers' | 'logger'>;
  readonly watchdog?: Watchdog | undefined;
  /** Called with each new process, and with `undefined` when it has exited. */
  onProcess(processId: number | undefined): Promise<void>;
}

interface Instance {
  readonly started: PromiseWithResolvers<void>;
  readonly exited: PromiseWithResolvers<ProcessExit>;
}

interface Running {
  readonly child: NodeChild;
  readonly recorded: Promise<void>;
  readonly exited: Promise<void>;
}

/**
 * The launcher's side of the process that simulated nodes share. Each instance in it looks like a child process, so a `ProcessUnit` supervises it. The
 * process starts with its first instance. When it exits, all instances do, and the first to be restarted brings it back.
 */
export class SharedProcess {
  private readonly instances = new Map<string, Instance>();
  private readonly preloaded = new Set<string>();
  private running: Running | undefined;

  constructor(private readonly parts: SharedProcessParts) {}

  /** The instance must not be running. */
  spawn({ service, unit, role }: ServicePlan): SpawnedService {
    this.running ??= this.launch();
    const { child, recorded } = this.running;
    const instance: Instance = { started: Promise.withResolvers(), exited: Promise.withResolvers() };
    this.instances.set(unit, instance);
    const exited = instance.exited.promise;
    // A message that cannot be sent is followed by the exit of the process.
    const send = (order: InstanceOrder) => child.connected && child.send(order, () => undefined);
    send({ kind: 'start', plan: { service, unit, role } });
    const failed = async () => {
      await exited;
      throw new AbortedError(`the start of ${unit}`);
    };
    return {
      pid: child.pid ?? 0,
      exited,
      ready: () => recorded.then(() => Promise.race([instance.started.promise, failed()])),
      kill: (signal) => {
        if (this.instances.get(unit) !== instance) return;
        send({ kind: signal === 'SIGKILL' ? 'kill' : 'stop', unit });
        if (signal === 'SIGKILL') void this.killUnless(exited, child);
      },
    };
  }

  /** Lets the process load the code of an instance that it will run. */
  async preload({ service }: ServicePlan): Promise<void> {
    if (this.preloaded.has(service)) return;
    this.preloaded.add(service);
    this.running ??= this.launch();
    const { child, exited } = this.running;
    child.send({ kind: 'load', service } satisfies InstanceOrder, () => undefined);
    await Promise.race([once(child, 'message'), exited]);
  }

  /** After its instances have stopped. */
  async stop(): Promise<void> {
    if (!this.running) return;
    const { child, exited } = this.running;
    child.kill('SIGTERM');
    await this.killUnless(exited, child);
  }

  private launch(): Running {
    const { command, logFile, host, onProcess } = this.parts;
    const holds = new ProcessHolds(logFile);
    const child = spawnWithChannel(command, logFile);
    child.on('message', (report: InstanceReport | typeof ping) => {
      if (report !== ping && this.running?.child === child) this.receive(report);
    });
    // The first report of an instance ends its own start.
    const watchFromReport = (report: unknown): void => {
      if (report === ping) return;
      child.off('message', watchFromReport);
      this.watch(child, holds);
    };
    child.on('message', watchFromReport);
    child.on('error', (error) => host.logger.error('process of the simulated nodes failed', { error }));
    const closed = new Promise<ProcessExit>((resolve) => child.once('close', (...how) => resolve(exitOf(...how))));
    const exited = closed.then((exit) => {
      this.running = undefined;
      for (const unit of [...this.instances.keys()]) this.receive({ kind: 'exited', unit, exit });
      return onProcess(undefined);
    });
    return { child, recorded: onProcess(child.pid), exited };
  }

  /** Over IPC, and not through its instances, each of which a fault can freeze alone. */
  private watch(child: NodeChild, holds: ProcessHolds): void {
    const { watchdog } = this.parts;
    if (!watchdog) return;
    const processId = child.pid ?? 0;
    let response = Promise.withResolvers<boolean>();
    child.on('message', () => {
      response.resolve(true);
      response = Promise.withResolvers();
    });
    const unwatch = watchdog.watch({
      name: sharedProcessName,
      processId,
      ping: () => {
        if (child.connected) child.send(ping, () => undefined);
        return response.promise;
      },
      holder: (recently) => holds.holder(processId, recently),
      kill: () => void child.kill('SIGKILL'),
    });
    child.once('close', unwatch);
  }

  private receive(report: InstanceReport): void {
    const instance = this.instances.get(report.unit);
    if (report.kind === 'started') {
      instance?.started.resolve();
      return;
    }
    this.instances.delete(report.unit);
    instance?.exited.resolve(report.exit);
  }

  private async killUnless(done: Promise<unknown>, child: NodeChild): Promise<void> {
    const force = this.parts.host.timers.after(responseTimeout, () => child.kill('SIGKILL'));
    await done;
    force.cancel();
  }
}
