import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Milliseconds, SystemTimers } from '@orrery/runtime';

/** `failed`: after a failed wait or a finding of `testReconciler`. `always`: also when a test closes its cluster. */
export type KeepMode = 'failed' | 'always';

/** So that a CI job with the variable set does end. */
const keepTimeMax: Milliseconds = 3_600_000;
const pollInterval: Milliseconds = 200;

/** What `ORRERY_KEEP_CLUSTER` asks for. */
export function keepMode(value = process.env.ORRERY_KEEP_CLUSTER): KeepMode | undefined {
  if (value === undefined || ['', '0', 'false'].includes(value)) return undefined;
  if (['failed', '1', 'true'].includes(value)) return 'failed';
  if (value === 'always') return value;
  throw new TypeError(`ORRERY_KEEP_CLUSTER is "failed" or "always", not "${value}"`);
}

/** Keeps a test's cluster open for kubectl, as the mode says. */
export class ClusterKeeper {
  private keeping: Promise<void> | undefined;
  private wasKept = false;

  constructor(
    private readonly mode: KeepMode | undefined,
    private readonly kubeconfig = '',
  ) {}

  /** Resolves when the test may go on. */
  async afterFailure(error: unknown): Promise<void> {
    if (this.mode !== undefined) await this.keep(textOf(error));
  }

  /** `abandoned`: the errors of waits that are still pending, which nobody would see unless they are printed. */
  async close(abandoned: readonly Error[], stop: () => Promise<void>): Promise<void> {
    if (this.keeping !== undefined) {
      // The test runner's timeout has ended the test while the user still looks at its cluster.
      void this.keeping.then(stop);
      return;
    }
    const report = abandoned.map(textOf).join('\n\n');
    if (this.mode !== undefined && report !== '') await this.keep(report);
    else if (report !== '') print(report);
    else if (this.mode === 'always' && !this.wasKept) await this.keep('The test closes its cluster.');
    await stop();
  }

  private keep(reason: string): Promise<void> {
    this.wasKept = true;
    this.keeping ??= keepOpen(this.kubeconfig, reason).finally(() => {
      this.keeping = undefined;
    });
    return this.keeping;
  }
}

/** Writes the kubeconfig to a file and prints its path after `reason`. Resolves when the user deletes that file, or after an hour. */
export async function keepOpen(kubeconfig: string, reason: string): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'orrery-kept-'));
  const file = join(directory, 'kubeconfig');
  try {
    writeFileSync(file, kubeconfig, { mode: 0o600 });
    print(`${reason}

ORRERY_KEEP_CLUSTER: the cluster stays open for an hour, or until the test runner exits. In another terminal:
  ${process.platform === 'win32' ? `$env:KUBECONFIG = '${file}'` : `export KUBECONFIG=${shellWord(file)}`}
  kubectl get all --all-namespaces
Delete that file to let the test go on, or press Ctrl-C.`);
    const timers = new SystemTimers();
    for (let kept = 0; kept < keepTimeMax && existsSync(file); kept += pollInterval) await timers.sleep(pollInterval);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Not through `console`, which test runners hold back until the test has ended. */
function print(text: string): void {
  process.stderr.write(`\n${text}\n`);
}

function textOf(error: unknown): string {
  return (error instanceof Error && error.stack) || String(error);
}

function shellWord(text: string): string {
  return /^[\w./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
