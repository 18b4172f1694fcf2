import { triggersMax } from './write-cause.ts';

/*
 * The change that handlers are being called for. Not an AsyncLocalStorage: in one process that would leak across the bus, from one service into another.
 * Handlers queue their work synchronously, so a variable is enough.
 */
let current = 0;

/** Calls `notify`, during which `currentTrigger` is `revision`. */
export function withTrigger(revision: number, notify: () => void): void {
  const outer = current;
  current = revision;
  try {
    notify();
  } finally {
    current = outer;
  }
}

/** The revision of the change whose handler is running; 0 outside one. */
export function currentTrigger(): number {
  return current;
}

/** Adds the current trigger, if there is one. Of many, the first and the newest are kept. */
export function noteTrigger(triggers: number[]): void {
  if (current !== 0 && !triggers.includes(current) && triggers.push(current) > triggersMax) triggers.splice(1, 1);
}
