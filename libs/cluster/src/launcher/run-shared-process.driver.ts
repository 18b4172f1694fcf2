import { readFile } from 'node:fs/promises';
import { flushCompileCache } from 'node:module';
import { type Bus, NatsBus } from '@orrery/bus';
import {
  createLogger,
  type Host,
  invariant,
  Reaper,
  releaseMemoryWhenIdle,
  systemHost,
  systemProcesses,
  Turns,
  useCompilerTiers,
} from '@orrery/runtime';
import { loadCodeOf, type ServiceFile } from '@orrery/service';
import { builtInNamed } from '../cluster-plan/built-in-services.ts';
import type { ClusterLayout } from '../cluster-plan/cluster-layout.ts';
import { CrashScope } from './crash-scope.ts';
import { HostedInstance, type HostedInstanceParts } from './hosted-instance.ts';
import { InProcessLinks } from './service-catalog.ts';
import { type InstanceOrder, type InstanceReport, ping } from './shared-process-messages.ts';

/** Hundreds of TLS handshakes at once would all be late, and NATS drops those that take too long. */
const concurrentConnectsMax = 8;

/**
 * Makes this process the one that simulated nodes share. It runs the instances that its parent orders over Node's IPC channel, until SIGTERM or SIGINT.
 * They outlive that channel, because an upgrade replaces the launcher first.
 */
export function runSharedProcess(layout: ClusterLayout): void {
  const logger = createLogger({ level: 'info' });
  const processes = new Reaper().watching(systemProcesses);
  const own = systemHost({ dataFolder: layout.root, logger, processes });
  CrashScope.catchErrors(logger);
  const instances = new HostedInstances(layout, own);
  process.on('message', (order: InstanceOrder | typeof ping) => (order === ping ? pong() : instances.carryOut(order)));
  for (const signal of ['SIGTERM', 'SIGINT'])
    process.once(signal, () => void instances.stop().then(() => process.exit(0)));
  releaseMemoryWhenIdle(own.timers, logger);
}

const pong = () => process.connected && process.send?.(ping, () => undefined);

class HostedInstances {
  private readonly links = new InProcessLinks();
  private readonly running = new Map<string, { readonly instance: HostedInstance; readonly exited: Promise<void> }>();
  /** Kept across restarts: each holds its log file open. */
  private readonly hosts = new Map<string, Host>();
  /** Once no instance is starting, the process has loaded its code. */
  private readonly starting = new Set<string>();
  private readonly connectTurns = new Turns();
  private connects = 0;
  private isWarm = false;
  private isStopping = false;

  constructor(
    private readonly layout: ClusterLayout,
    private readonly own: Host,
  ) {}

  carryOut(order: InstanceOrder): void {
    if (order.kind === 'load') void loadCodeOf(builtInNamed(order.service)?.module, true).then(pong);
    else if (order.kind !== 'start') this.running.get(order.unit)?.instance[order.kind]();
    else if (!this.isStopping) this.start(order.plan);
  }

  async stop(): Promise<void> {
    this.isStopping = true;
    const all = [...this.running.values()];
    for (const { instance } of all) instance.stop();
    await Promise.all(all.map(({ exited }) => exited));
  }

  private start(plan: HostedInstanceParts['plan']): void {
    const host = this.hostOf(plan.unit);
    const instance = new HostedInstance({
      plan,
      host,
      links: this.links,
      processId: process.pid,
      readServiceFile: async () => JSON.parse(await readFile(this.layout.serviceFile(plan.unit), 'utf8')),
      connect: (file) =>
        this.connectTurns.take(String(this.connects++ % concurrentConnectsMax), () => connect(file, host)),
      report: (report) => this.report(report),
    });
    this.starting.add(plan.unit);
    this.running.set(plan.unit, { instance, exited: instance.run() });
  }

  private report(report: InstanceReport): void {
    if (report.kind === 'exited') this.running.delete(report.unit);
    if (process.connected) process.send?.(report, () => undefined);
    this.starting.delete(report.unit);
    if (this.isWarm || this.starting.size > 0) return;
    this.isWarm = true;
    flushCompileCache();
    useCompilerTiers();
  }

  private hostOf(unit: string): Host {
    const { layout, own, hosts } = this;
    return hosts.getOrInsertComputed(unit, () =>
      systemHost({
        ...own,
        dataFolder: layout.service(unit),
        logger: createLogger({ level: 'info', file: layout.logFile(unit) }),
      }),
    );
  }
}

function connect({ bus }: ServiceFile<unknown>, { timers, clock, ids, random, logger }: Host): Promise<Bus> {
  invariant(bus !== undefined, 'the launcher gives each service its NATS user');
  return NatsBus.connect({ ...bus, timers, clock, ids, random, logger });
}
