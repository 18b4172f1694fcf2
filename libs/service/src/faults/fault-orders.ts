import { type Fault, type FaultState, Request, Response } from '@orrery/proto/chaos';
import { holdTime, type Milliseconds, sleepOrStop, type Timer } from '@orrery/runtime';
import { OrderRefusedError } from '../order-refused-error.ts';
import type { ProcessControl } from '../service.ts';
import { type ActiveFault, ActiveFaults, hookKinds } from './active-faults.ts';
import { DiskCorruption } from './disk-corruption.ts';
import { ExperimentMetrics } from './experiment-metrics.ts';
import { FaultEffects } from './fault-effects.ts';
import { FaultHooks } from './fault-hooks.ts';
import { faultLimits } from './fault-limits.ts';
import { registerFaultMetrics } from './fault-metrics.ts';
import type { FaultSeams } from './fault-seams.ts';
import { occupyMemory } from './occupy-memory.ts';
import { ownProcess } from './own-process.driver.ts';

/** On a busy host the memory is still being filled then. A later response would make the caller report a fault that runs as rejected. */
const occupyWaitMax: Milliseconds = 1_000;

/** The processor is taken away for a share of each period, as the kernel does at a container's limit. */
const cpuPeriod: Milliseconds = 100;

/** Carries out what comes on an instance's chaos subject. */
export class FaultOrders {
  private readonly faults: ActiveFaults;
  private readonly effects: FaultEffects;
  private unskipped: Timer | undefined;
  private corruption: DiskCorruption | undefined;
  private experiments: ExperimentMetrics | undefined;

  constructor(private readonly seams: FaultSeams) {
    const { host, instance } = seams.plain;
    this.faults = new ActiveFaults({ ...host, ...host.real, logger: host.logger.child({ instance }) }, () => {
      seams.hooks = this.faults.size > 0 ? hooks : undefined;
      // A fault may strike any heartbeat or probe.
      this.unskipped?.cancel();
      this.unskipped = seams.hooks && host.timers.preventSkips?.();
    });
    const hooks = new FaultHooks(this.faults, seams.plain);
    this.effects = new FaultEffects(this.faults, host.logger);
    registerFaultMetrics(seams.metrics, this.faults);
  }

  /** Throws `OrderRefusedError`. */
  async answer(data: Uint8Array): Promise<Uint8Array> {
    return Response.encode(Response.fromPartial(await this.carryOut(Request.decode(data)))).finish();
  }

  async close(): Promise<void> {
    this.faults.close();
    await this.effects.end('');
  }

  private async carryOut(request: Request): Promise<Partial<Response>> {
    const { order } = request;
    const { plain, config } = this.seams;
    const control = plain.process ?? (request.ownProcess ? ownProcess : undefined);
    switch (order?.$case) {
      case 'begin':
        return { faults: await this.begin(order.value, control) };
      case 'end':
        return { faults: await this.effects.end(order.value.idPrefix) };
      case 'list':
        return { faults: this.faults.states() };
      case 'kill':
        if (!control) {
          throw new OrderRefusedError('it shares its process with other services; orrery up --processes parts them');
        }
        plain.host.logger.warn('killed by a fault', { instance: plain.instance });
        control.kill();
        return {};
      case 'killContainers': {
        const { killContainers } = await holdTime(plain.host.timers, import('./kill-containers.ts'));
        return { containersKilled: await killContainers(config, order.value) };
      }
      case 'corrupt':
        return { damage: await this.diskCorruption().corrupt(order.value) };
      case 'progress':
        this.experiments ??= new ExperimentMetrics(this.seams.metrics, plain.host.clock);
        this.experiments.note(order.value);
        return {};
      default:
        throw new OrderRefusedError('this release does not know the order');
    }
  }

  private async begin(given: Fault, control: ProcessControl | undefined): Promise<FaultState[]> {
    const order = { ...given, durationMs: Math.min(given.durationMs, faultLimits.durationMax) };
    const isNew = !this.faults.has(order.id);
    if (isNew) this.check(order);
    if (order.kind === 'disk-corrupt') await this.diskCorruption().begin(order);
    else if (order.podUids.length === 0 && order.kind === 'memory' && isNew) await this.occupy(order);
    else if (order.podUids.length === 0) this.beginOwn(order, isNew, control);
    else if (this.seams.podInjector) await this.effects.begin(order, this.seams.podInjector);
    else throw new OrderRefusedError('this service runs no containers');
    return this.faults.states().filter(({ id }) => id === order.id);
  }

  private diskCorruption(): DiskCorruption {
    const { copy, plain } = this.seams;
    if (!copy) throw new OrderRefusedError('it has no replicated data for disk-corrupt to damage');
    this.corruption ??= new DiskCorruption(copy, this.effects, plain.host.logger.child({ instance: plain.instance }));
    return this.corruption;
  }

  private beginOwn(order: Fault, isNew: boolean, control: ProcessControl | undefined): void {
    const fault = this.faults.begin(order);
    if (isNew && fault.kind === 'pause') void this.stall(fault, fault.durationMs, control);
    if (isNew && fault.kind === 'cpu') void this.throttle(fault, control);
    if (isNew && fault.kind === 'clock') fault.strikes += 1;
  }

  private async occupy(order: Fault): Promise<void> {
    const fault = this.faults.begin(order);
    fault.strikes += 1;
    const { timers } = this.seams.plain.host;
    const late = Promise.withResolvers<void>();
    const timer = timers.after(occupyWaitMax, late.resolve);
    await Promise.race([occupyMemory(fault.megabytes, timers, fault.ended.signal), late.promise]).finally(() =>
      timer.cancel(),
    );
  }

  private check({ kind, megabytes, podUids }: Fault): void {
    const { activeMax, megabytesMax } = faultLimits;
    if (podUids.length === 0 && !hookKinds.some((known) => known === kind))
      throw new OrderRefusedError(`this release has no fault "${kind}"`);
    if (this.faults.isClosed) throw new OrderRefusedError('it is stopping');
    if (this.faults.size >= activeMax) throw new OrderRefusedError(`it has ${activeMax} faults already`);
    if (this.faults.of('memory').reduce((sum, other) => sum + other.megabytes, megabytes) > megabytesMax) {
      throw new OrderRefusedError(`faults take at most ${megabytesMax} MB from one instance`);
    }
  }

  /** Without `control` the process is shared: only the instance's messages and writes stand still. */
  private async stall(fault: ActiveFault, duration: Milliseconds, control: ProcessControl | undefined): Promise<void> {
    const stalled = this.faults.stall(duration, fault.ended.signal);
    const resume = control?.pause(duration);
    fault.strikes += 1;
    await stalled;
    resume?.();
  }

  private async throttle(fault: ActiveFault, control: ProcessControl | undefined): Promise<void> {
    const { signal } = fault.ended;
    while (!signal.aborted) {
      await this.stall(fault, fault.rate * cpuPeriod, control);
      await sleepOrStop(this.seams.plain.host.timers, (1 - fault.rate) * cpuPeriod, signal);
    }
  }
}
