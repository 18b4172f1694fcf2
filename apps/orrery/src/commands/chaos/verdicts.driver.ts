import { accessSync, constants, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { type ExperimentResult, type JunitCase, junitXml } from '@orrery/chaos';
import { UsageError } from '@orrery/cluster/basics';
import { errorMessage } from '@orrery/runtime';

type Verdict = ExperimentResult['verdict'];

/** One run or cell, as CI sees it. */
export interface Judged extends Omit<JunitCase, 'element'> {
  readonly verdict: Verdict;
}

/** As those of `orrery explore`. A command that could not run exits with 2. */
const exitCodes: Readonly<Record<Verdict, number>> = { Passed: 0, Failed: 1, Inconclusive: 3, Aborted: 3 };

/** The exit code and the JUnit file of `chaos run` and `chaos sweep`. */
export class Verdicts {
  private readonly all: Judged[] = [];

  constructor(
    private readonly command: string,
    private readonly junit: string | undefined,
  ) {}

  /** The file is complete after each, in case the command is killed. */
  add(judged: Judged): void {
    this.all.push(judged);
    this.write();
  }

  /** `work` may return a verdict that replaces the worst one. Whatever it throws means that the command could not run, unless something has failed before. */
  async conclude(work: () => Promise<Verdict | undefined>): Promise<void> {
    const has = (...wanted: Verdict[]) => this.all.some(({ verdict }) => wanted.includes(verdict));
    try {
      if (this.junit !== undefined) accessSync(dirname(this.junit), constants.W_OK);
    } catch (cause) {
      throw new UsageError(`--junit: ${errorMessage(cause)}`, { cause });
    }
    try {
      const verdict = await work();
      const worst = has('Failed') ? 'Failed' : has('Inconclusive', 'Aborted') ? 'Inconclusive' : 'Passed';
      process.exitCode = exitCodes[verdict ?? worst];
      this.write(verdict === 'Passed' ? 'skipped' : 'error');
    } catch (cause) {
      this.all.push({ name: 'could not run', verdict: 'Aborted', message: errorMessage(cause) });
      this.write();
      throw has('Failed') || cause instanceof UsageError ? cause : new UsageError(errorMessage(cause), { cause });
    }
  }

  /** An inconclusive case is an error, because CI shows a skipped one as green. */
  private write(inconclusive: 'error' | 'skipped' = 'error'): void {
    if (this.junit === undefined) return;
    const elements = { Passed: undefined, Failed: 'failure', Inconclusive: inconclusive, Aborted: 'error' } as const;
    const cases = this.all.map(({ verdict, ...one }) => ({ ...one, element: elements[verdict] }));
    writeFileSync(this.junit, junitXml(`orrery ${this.command}`, cases));
  }
}

export function judgedRun(
  { name, verdict, reason, problems = [], from, to }: ExperimentResult,
  repeat?: string,
): Judged {
  const text = [...problems, ...(repeat ? [repeat] : [])].join('\n');
  return { name, verdict, message: reason, text, seconds: (to - from) / 1_000 };
}
