import { noteTrigger, triggersMax, type WriteCause } from '@orrery/client';
import type { Clock, Milliseconds } from '@orrery/runtime';

type Reason = Pick<WriteCause, 'triggers' | 'delayedBy'>;

interface Delay extends Reason {
  readonly dueAt: Milliseconds;
}

const none: readonly number[] = [];

/** Why each key of a work queue is in it. It has entries only for keys that are queued or delayed. */
export class RunCauses {
  private readonly queued = new Map<string, number[]>();
  private readonly delayed = new Map<string, Delay>();

  constructor(private readonly clock: Clock) {}

  /** Call it from the change handler that queues the key. */
  note(id: string): void {
    const triggers = this.queued.get(id) ?? [];
    noteTrigger(triggers);
    if (triggers.length > 0) this.queued.set(id, triggers);
  }

  /** For the run that begins now. */
  take(id: string): Reason {
    const triggers = this.queued.get(id);
    const delay = this.delayed.get(id);
    this.queued.delete(id);
    if (delay === undefined) return { triggers: triggers ?? none };
    if (triggers === undefined || delay.dueAt <= this.clock.monotonic()) this.delayed.delete(id);
    if (triggers === undefined) return { triggers: delay.triggers, delayedBy: delay.delayedBy };
    // What a failed run was to do is still to be done.
    return { triggers: delay.delayedBy === 'retry' ? merged(delay.triggers, triggers) : triggers };
  }

  /** The run has queued its key again. As in the queue, the earlier of two delays counts; it then stands for both runs. */
  passOn(id: string, { triggers }: Reason, delayedBy: 'timer' | 'retry', delay: Milliseconds = 0): void {
    const pending = this.delayed.get(id);
    const dueAt = Math.min(this.clock.monotonic() + delay, pending?.dueAt ?? Number.POSITIVE_INFINITY);
    this.delayed.set(id, { triggers: pending ? merged(pending.triggers, triggers) : triggers, delayedBy, dueAt });
  }
}

function merged(older: readonly number[], newer: readonly number[]): number[] {
  return [...new Set([...older, ...newer])].slice(-triggersMax);
}
