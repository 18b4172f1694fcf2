import { errorMessage } from '@orrery/runtime';

/** Checks by name. One fails by throwing, or by returning false. */
export type HealthChecks = Readonly<Record<string, () => unknown>>;

/** Runs a user's checks. One that has not ended is not started again. */
export class OperatorProbe {
  private readonly problems = new Map<string, string>();
  private readonly running = new Map<string, Promise<void>>();

  constructor(private readonly checks: HealthChecks = {}) {}

  /** Why a check fails now; `undefined` if all pass. */
  async problem(): Promise<string | undefined> {
    this.startChecks();
    await Promise.all(this.running.values());
    return this.firstProblem;
  }

  /** For a caller that cannot wait: asynchronous checks count with their previous result. */
  lastProblem(): string | undefined {
    this.startChecks();
    return this.firstProblem;
  }

  private get firstProblem(): string | undefined {
    const [problem] = this.problems.values();
    return problem;
  }

  private startChecks(): void {
    for (const [name, check] of Object.entries(this.checks)) if (!this.running.has(name)) this.startCheck(name, check);
  }

  private startCheck(name: string, check: () => unknown): void {
    const failed = (error: unknown): void =>
      void this.problems.set(name, `the check "${name}" fails: ${errorMessage(error)}`);
    const ended = (result: unknown): void =>
      result === false ? failed('it returned false') : void this.problems.delete(name);
    try {
      const result = check();
      if (typeof Object(result).then !== 'function') {
        ended(result);
        return;
      }
      const done = Promise.resolve(result).then(ended, failed);
      this.running.set(
        name,
        done.finally(() => this.running.delete(name)),
      );
    } catch (error) {
      failed(error);
    }
  }
}
