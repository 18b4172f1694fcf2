import { currentTrigger, triggersMax, type WriteCause } from '@orrery/client';

type Reason = Pick<WriteCause, 'triggers' | 'delayedBy'>;

const none: Reason = { triggers: [] };

/** Why each key of a work queue is in it. It has entries only for keys that are queued or delayed. */
export class RunCauses {
  private readonly queued = new Map<string, number[]>();
  private readonly delayed = new Map<string, Reason>();

  /** Call it from the change handler that queues the key. Of many changes, the first and the newest are kept. */
  note(id: string): void {
    const revision = currentTrigger();
    if (revision === 0) return;
    const triggers = this.queued.get(id);
    if (triggers === undefined) this.queued.set(id, [revision]);
    else if (!triggers.includes(revision) && triggers.push(revision) > triggersMax) triggers.splice(1, 1);
  }

  /** For the run that begins now. */
  take(id: string): Reason {
    const triggers = this.queued.get(id);
    const inherited = this.delayed.get(id);
    this.queued.delete(id);
    this.delayed.delete(id);
    if (triggers === undefined) return inherited ?? none;
    // What a failed run was to do is still to be done.
    if (inherited?.delayedBy !== 'retry') return { triggers };
    return { triggers: [...new Set([...inherited.triggers.slice(0, 1), ...triggers.slice(1 - triggersMax)])] };
  }

  /** The run has queued its key again, with a delay. */
  passOn(id: string, { triggers }: Reason, delayedBy: 'timer' | 'retry'): void {
    this.delayed.set(id, { triggers, delayedBy });
  }
}
