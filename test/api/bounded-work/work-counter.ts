import { Session } from 'node:inspector/promises';

const searches = ['indexOf', 'includes', 'lastIndexOf'] as const;

/**
 * Counts the work of this process without a clock: V8's precise coverage counts every function call, callbacks and libraries included, and the
 * items that arrays search by themselves are added. A loop that calls nothing is not seen.
 */
export class WorkCounter {
  private readonly session = new Session();

  async start(): Promise<void> {
    this.session.connect();
    await this.session.post('Profiler.enable');
    await this.session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: false });
  }

  async stop(): Promise<void> {
    await this.session.post('Profiler.stopPreciseCoverage');
    this.session.disconnect();
  }

  async count<T>(work: () => Promise<T>): Promise<{ readonly result: T; readonly steps: number }> {
    let searched = 0;
    const originals = Object.fromEntries(searches.map((name) => [name, Array.prototype[name]]));
    for (const [name, original] of Object.entries(originals)) {
      const counting = function (this: unknown[], ...args: [unknown, number?]): unknown {
        searched += this.length;
        return Reflect.apply(original, this, args);
      };
      Object.assign(Array.prototype, { [name]: counting });
    }
    try {
      await this.takeCalls();
      const result = await work();
      return { result, steps: searched + (await this.takeCalls()) };
    } finally {
      Object.assign(Array.prototype, originals);
    }
  }

  /** Since it was last asked. */
  private async takeCalls(): Promise<number> {
    const { result } = await this.session.post('Profiler.takePreciseCoverage');
    return result.flatMap(({ functions }) => functions).reduce((sum, { ranges }) => sum + (ranges[0]?.count ?? 0), 0);
  }
}
