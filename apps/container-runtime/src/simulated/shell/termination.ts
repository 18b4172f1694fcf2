/** The SIGTERM of a container's first process, which only a `trap` notices. */
export class Termination {
  isPending = false;
  private arrival = new AbortController();

  /** Aborts when the signal arrives, or has. */
  get signal(): AbortSignal {
    return this.arrival.signal;
  }

  send(): void {
    this.isPending = true;
    this.arrival.abort();
  }

  /** True once for each signal. */
  take(): boolean {
    if (!this.isPending) return false;
    this.isPending = false;
    this.arrival = new AbortController();
    return true;
  }
}
