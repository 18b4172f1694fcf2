import { type ChildProcess, fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { sourceFlags } from '@orrery/runtime';

/** What Node has compiled for the workers before. */
const compiledFolder = fileURLToPath(new URL('../../../../node_modules/.cache/orrery/compiled', import.meta.url));

export interface WorkerProgram<Order, Report> {
  readonly file: string;
  readonly args: readonly string[];
  readonly nodeFlags?: readonly string[];
  /** A run that takes longer than this hangs: its process is killed. */
  readonly runMsMax: number;
  /** The report of a run that hung, or whose process exited. */
  failed(order: Order, problem: string, isCrash: boolean): Report;
}

/** A child process that runs one order at a time. */
export class WorkerProcess<Order extends object, Report> {
  private child: ChildProcess | undefined;

  constructor(private readonly program: WorkerProgram<Order, Report>) {}

  /** Never rejects: a worker that dies or hangs is a result, too. */
  run(order: Order): Promise<Report> {
    const { failed, runMsMax } = this.program;
    const child = this.start();
    return new Promise((resolve) => {
      const finish = (report: Report): void => {
        clearTimeout(timer);
        child.off('message', finish);
        child.off('close', exited);
        resolve(report);
      };
      const exited = (): void => {
        this.child = undefined;
        finish(failed(order, `the worker process ended: ${errors()}`, true));
      };
      const timer = setTimeout(() => {
        this.stop();
        finish(failed(order, `the run did not come to an end within ${runMsMax} ms`, false));
      }, runMsMax);
      const errors = collected(child);
      child.on('message', finish);
      child.on('close', exited);
      child.send(order);
    });
  }

  stop(): void {
    this.child?.kill('SIGKILL');
    this.child = undefined;
  }

  private start(): ChildProcess {
    const { file, args, nodeFlags = [] } = this.program;
    this.child ??= fork(file, args, {
      execArgv: [...sourceFlags(), ...nodeFlags],
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      env: { NODE_COMPILE_CACHE: compiledFolder, ...process.env },
    });
    return this.child;
  }
}

/** Calls `work` once for each of `jobs` workers, side by side. Leaves no process behind. Returns the milliseconds that it took. */
export async function withWorkers<Order extends object, Report>(
  program: WorkerProgram<Order, Report>,
  jobs: number,
  work: (worker: WorkerProcess<Order, Report>) => Promise<void>,
): Promise<number> {
  const start = performance.now();
  const workers = Array.from({ length: jobs }, () => new WorkerProcess(program));
  await Promise.all(workers.map((worker) => work(worker).finally(() => worker.stop())));
  return performance.now() - start;
}

/** The last of what the process writes to stderr. */
function collected(child: ChildProcess): () => string {
  let text = '';
  child.stderr?.removeAllListeners('data').on('data', (chunk: Buffer) => {
    text = (text + chunk.toString()).slice(-4_000);
  });
  return () => text;
}
