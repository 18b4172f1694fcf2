import { type ApiObject, isStaleWrite, keyOf, keyText } from '@orrery/api/objects';
import { formatDuration, type LogFields, type Logger } from '@orrery/runtime';
import { advice, type ControllerProblem, problemOf } from './problem.ts';
import { stuckAfter } from './stuck-runs.ts';
import { circleRuns } from './write-circles.ts';

/** Tells each problem of a controller once, however often it is met. */
export class ProblemLog {
  /** The last failure of each key that has not succeeded since. */
  private readonly failures = new Map<string, string>();

  constructor(
    private readonly controller: string,
    private readonly logger: Logger,
    private readonly onProblem?: (problem: ControllerProblem) => void,
  ) {}

  succeeded(key: string): void {
    this.failures.delete(key);
  }

  failed(key: string, error: unknown, fields: LogFields): ControllerProblem {
    const problem = problemOf(this.controller, key, error);
    if (problem.kind === 'terminal') {
      this.failures.delete(key);
      this.tell('reconcile failed for good', problem, { ...fields, error });
    } else if (isStaleWrite(error) || this.failures.get(key) === problem.detail) {
      this.logger.debug('reconcile failed', { key, ...fields, error });
    } else {
      this.failures.set(key, problem.detail);
      this.tell('reconcile failed', problem, { ...fields, error });
    }
    return problem;
  }

  stuck(key: string): void {
    const detail = `a run has neither returned nor written for ${formatDuration(stuckAfter)}`;
    this.tell(
      'reconcile does not return',
      { kind: 'stuck', controller: this.controller, subject: key, detail },
      { detail },
    );
  }

  circles(key: string, written: ApiObject): void {
    const detail = `${circleRuns} runs in a row have each caused the next, the last by writing ${written.kind} ${keyText(keyOf(written))}`;
    this.tell(
      'reconcile writes in a circle',
      { kind: 'circle', controller: this.controller, subject: key, detail },
      { detail },
    );
  }

  private tell(message: string, problem: ControllerProblem, fields: LogFields): void {
    const { kind, subject } = problem;
    const mayPass = kind === 'error' || kind === 'no-rights' || kind === 'unknown-kind';
    this.logger[mayPass ? 'warn' : 'error'](message, { key: subject, advice: advice[kind], ...fields });
    this.onProblem?.(problem);
  }
}
