import type { Fault, FaultState } from '@orrery/proto/chaos';
import type { Logger } from '@orrery/runtime';
import type { ActiveFault, ActiveFaults } from './active-faults.ts';

/** Reverts what an `Injector` has done. */
export type Revert = () => Promise<void> | void;

/** Brings a fault about outside the instance, and counts its strikes. Throws `OrderRefusedError`, and then has changed nothing. */
export type Injector = (fault: ActiveFault) => Promise<Revert>;

/** The faults that have to be reverted at their end: those of pods and of NATS servers. */
export class FaultEffects {
  /** By id; each resolves when the fault has been reverted. */
  private readonly effects = new Map<string, Promise<void>>();

  constructor(
    private readonly faults: ActiveFaults,
    private readonly logger: Logger,
  ) {}

  /** Resolves when the fault is in effect. Prolongs one that is active already. */
  async begin(order: Fault, inject: Injector): Promise<void> {
    const isNew = !this.faults.has(order.id);
    const fault = this.faults.begin(order);
    if (!isNew) return;
    const ended = new Promise((resolve) => fault.ended.signal.addEventListener('abort', resolve));
    const injected = inject(fault);
    const reverted = injected
      .then(
        (revert) => ended.then(revert),
        () => void this.faults.end(fault.id),
      )
      .catch((error: unknown) => this.logger.error('fault not reverted', { fault: fault.text, error }))
      .finally(() => this.effects.delete(fault.id));
    this.effects.set(fault.id, reverted);
    await injected;
  }

  /** As `ActiveFaults.end`; resolves when those faults have been reverted. */
  async end(idPrefix: string): Promise<FaultState[]> {
    const states = this.faults.end(idPrefix);
    await Promise.all([...this.effects].flatMap(([id, reverted]) => (id.startsWith(idPrefix) ? reverted : [])));
    return states;
  }
}
