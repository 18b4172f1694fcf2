import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ExploreError } from '../scenario/scenario.ts';
import { cleanUpWorker } from './serve-trials.driver.ts';
import type { WorkerRequest, WorkerResponse } from './worker-messages.ts';

/** Each trial leaves a whole cluster as garbage. */
const nodeFlags = ['--max-semi-space-size=64', '--min-semi-space-size=32', '--no-flush-bytecode'];
/** A worker that is loading or computing does not notice that it should exit. */
const gracePeriodMs = 300;

/** A process that runs one trial at a time. */
export class TrialWorker {
  onWait: ((isWaiting: boolean) => void) | undefined;
  private readonly exited: Promise<void>;
  private readonly ready: Promise<WorkerResponse>;
  private response = Promise.withResolvers<WorkerResponse>();

  /** `program` are the arguments with which Node calls `serveTrials`. */
  static start(program: readonly string[]): TrialWorker {
    const directory = mkdtempSync(join(tmpdir(), 'orrery-explore-'));
    const { ORRERY_KEEP_CLUSTER: _, ...env } = process.env;
    // Detached: Ctrl-C is for the parent, which reports before it stops its workers.
    const child = spawn(process.execPath, [...nodeFlags, ...program, directory], {
      env,
      detached: true,
      windowsHide: true,
      serialization: 'advanced',
      stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
    });
    return new TrialWorker(child, directory);
  }

  private constructor(
    private readonly child: ChildProcess,
    directory: string,
  ) {
    this.ready = this.response.promise;
    child.on('message', (response: WorkerResponse) =>
      response.isWaiting === undefined ? this.response.resolve(response) : this.onWait?.(response.isWaiting),
    );
    // The output of a worker with real containers closes when they and their files are gone.
    const outputClosed = child.stdout && once(child.stdout.resume(), 'close');
    this.exited = Promise.all([once(child, 'exit'), outputClosed]).then(() => {
      cleanUpWorker(directory);
      this.fail();
    });
  }

  /** Throws `ExploreError`. */
  async request(request: WorkerRequest): Promise<unknown> {
    await this.ready;
    this.response = Promise.withResolvers();
    this.child.send(request, (error) => error && this.fail());
    const { result, failure } = await this.response.promise;
    if (failure) throw new ExploreError(failure.message, failure.isPortConflict);
    return result;
  }

  stop(): Promise<void> {
    if (this.child.connected) this.child.disconnect();
    const timer = setTimeout(() => this.child.kill('SIGKILL'), gracePeriodMs);
    return this.exited.finally(() => clearTimeout(timer));
  }

  private fail(): void {
    const message = `the process of a trial has exited with ${this.child.signalCode ?? `status ${this.child.exitCode}`}`;
    this.response.resolve({ failure: { message, isPortConflict: false } });
  }
}
