import { afterEach } from '@jest/globals';
import { type AnyReconciler, Reconciler, type ReconcilerOptions, type SyncingReconciler } from '@orrery/controller';
import { defineOperator, type Operator, type OperatorOptions, type RunningOperator } from '@orrery/operator';
import { startCluster, type TestCluster, type TestClusterOptions } from '@orrery/testing';
import { Note } from './known-bugs.ts';

/** A reconciler of Notes that has exactly these methods. */
export function noteReconciler(options: ReconcilerOptions<Note>, methods: SyncingReconciler<Note> | AnyReconciler) {
  class NoteReconciler {}
  Object.assign(NoteReconciler.prototype, methods);
  const reconciler = NoteReconciler as new () => SyncingReconciler<Note>;
  Reconciler({ name: 'note', for: Note, ...options })(reconciler);
  return reconciler;
}

export function notesOperator(
  options: ReconcilerOptions<Note>,
  methods: SyncingReconciler<Note> | AnyReconciler,
  more: Partial<OperatorOptions> = {},
): Operator {
  return defineOperator({ name: 'notes', reconcilers: [noteReconciler(options, methods)], ...more });
}

/** A small cluster for each test of a file, in which one version of an operator follows the other. */
export class OperatorBed {
  private started: TestCluster | undefined;
  private running: RunningOperator | undefined;

  constructor() {
    afterEach(async () => {
      await this.started?.close();
      [this.started, this.running] = [undefined, undefined];
    });
  }

  get cluster(): TestCluster {
    if (this.started === undefined) throw new Error('no cluster was started');
    return this.started;
  }

  async start(options: TestClusterOptions = {}): Promise<TestCluster> {
    this.started = await startCluster({ services: ['storage', 'apiserver'], skipIdle: true, ...options });
    return this.started;
  }

  async deploy(operator: Operator): Promise<RunningOperator> {
    const cluster = this.started ?? (await this.start());
    await this.stop();
    this.running = await cluster.deploy(operator);
    await cluster.time.advance('1s');
    return this.running;
  }

  async stop(): Promise<void> {
    if (this.running) await this.cluster.settle(this.running.stop());
  }

  /** Sends a request, and gives the operator a second for its work. */
  async after<T>(request: Promise<T>): Promise<T> {
    const result = await this.cluster.settle(request);
    await this.cluster.time.advance('1s');
    return result;
  }

  /** The operator's warnings and errors. */
  get complaints(): Record<string, unknown>[] {
    return this.cluster.log.lines
      .filter(({ level, fields }) => fields.unit === 'test/notes' && (level === 'warn' || level === 'error'))
      .map(({ message, fields }) => ({ message, ...fields }));
  }
}
