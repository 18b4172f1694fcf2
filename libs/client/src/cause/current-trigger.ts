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
