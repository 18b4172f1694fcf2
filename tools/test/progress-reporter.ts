import { relative } from 'node:path';

const intervalMs = 30_000;

/** The parts of Jest's results that we read. */
interface Totals {
  readonly numTotalTestSuites: number;
  readonly numPassedTests: number;
}

interface FileResult {
  readonly failureMessage?: string | null;
  readonly console?: readonly { readonly message: string }[];
}

/** Jest's reporter for a whole tier. It prints failures at once, and otherwise only how far the run is and what it waits for. */
export default class ProgressReporter {
  private readonly running = new Set<string>();
  private doneCount = 0;
  private failedCount = 0;
  private timer: NodeJS.Timeout | undefined;

  onRunStart(totals: Totals): void {
    this.timer = setInterval(() => {
      const files = `${this.doneCount}/${totals.numTotalTestSuites} files${this.failedCount > 0 ? ` (${this.failedCount} failed)` : ''}`;
      const [oldest = 'nothing'] = this.running;
      print(`${process.env.ORRERY_TEST_STEP}: ${files}, ${totals.numPassedTests} tests; running ${oldest}`);
    }, intervalMs).unref();
  }

  onTestFileStart({ path }: { readonly path: string }): void {
    this.running.add(relative('.', path));
  }

  onTestFileResult({ path }: { readonly path: string }, { failureMessage, console = [] }: FileResult): void {
    this.running.delete(relative('.', path));
    this.doneCount += 1;
    if (!failureMessage) return;
    this.failedCount += 1;
    print([`FAIL ${relative('.', path)}`, ...console.map(({ message }) => message), failureMessage].join('\n'));
  }

  onRunComplete(): void {
    clearInterval(this.timer);
  }
}

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}
