/** Lets so many requests through at once; more wait, first come, first served. */
export class RequestGate {
  private openCount = 0;
  private readonly waiting = new Set<() => void>();

  constructor(private readonly openMax: number) {}

  /** A promise if the request has to wait for room. Each call has its `leave`. */
  enter(): Promise<void> | undefined {
    if (this.openCount >= this.openMax) return new Promise<void>((resolve) => this.waiting.add(resolve));
    this.openCount += 1;
    return undefined;
  }

  leave(): void {
    const [next] = this.waiting;
    if (next === undefined) {
      this.openCount -= 1;
      return;
    }
    this.waiting.delete(next);
    next();
  }
}
