import type { WorkQueueObserver } from '@orrery/client';
import type { Clock } from '@orrery/runtime';
import type { Histogram, MetricsRegistry, Series, Value } from '@orrery/service';

import { QueueMetrics } from './queue-metrics.ts';

/** How a run has ended. `error` is tried again, `terminal` is not. */
export type ReconcileResult = 'success' | 'requeue_after' | 'error' | 'terminal';

/** Seconds, as controller-runtime's. */
const durationBuckets = [
  0.005, 0.01, 0.025, 0.05, 0.1, 0.15, 0.2, 0.25, 0.3, 0.35, 0.4, 0.45, 0.5, 0.6, 0.7, 0.8, 0.9, 1, 1.25, 1.5, 1.75, 2,
  2.5, 3, 3.5, 4, 4.5, 5, 6, 7, 8, 9, 10, 15, 20, 25, 30, 40, 50, 60,
];

/** What the controllers of a process do, under the names that controller-runtime gives it. One for each registry; runtimes may share it. */
export class ControllerMetrics {
  private readonly totals: Series<Value>;
  private readonly errors: Series<Value>;
  private readonly terminalErrors: Series<Value>;
  private readonly panics: Series<Value>;
  private readonly durations: Series<Histogram>;
  private readonly queues = new Map<string, () => number>();
  private readonly problems = new Map<string, () => string | undefined>();
  private readonly queueMetrics: QueueMetrics;

  /** `queueNames`: what the queues of controllers are called, where that is not the controller's name. */
  constructor(
    registry: MetricsRegistry,
    private readonly queueNames: Readonly<Record<string, string>> = {},
  ) {
    const labels = ['controller'];
    this.totals = registry.counter({
      name: 'controller_runtime_reconcile_total',
      help: 'Total number of reconciliations per controller',
      labels: ['controller', 'result'],
    });
    this.errors = registry.counter({
      name: 'controller_runtime_reconcile_errors_total',
      help: 'Total number of reconciliation errors per controller',
      labels,
    });
    this.terminalErrors = registry.counter({
      name: 'controller_runtime_terminal_reconcile_errors_total',
      help: 'Total number of terminal reconciliation errors per controller',
      labels,
    });
    this.panics = registry.counter({
      name: 'controller_runtime_reconcile_panics_total',
      help: 'Total number of reconciliation panics per controller',
      labels,
    });
    this.durations = registry.histogram({
      name: 'controller_runtime_reconcile_time_seconds',
      help: 'Length of time per reconciliation per controller',
      labels,
      buckets: durationBuckets,
    });
    registry.computed(
      'gauge',
      { name: 'workqueue_depth', help: 'Current depth of workqueue by workqueue', labels: ['name', 'controller'] },
      () => [...this.queues].map(([controller, depth]) => [[this.queueName(controller), controller], depth()] as const),
    );
    registry.computed(
      'gauge',
      {
        name: 'orrery_controller_blocked',
        help: '1 if the controller cannot work: its start, a cache or the Lease fails, or all its workers hang',
        labels,
      },
      () => [...this.problems].map(([controller, problem]) => [[controller], problem() === undefined ? 0 : 1] as const),
    );
    this.queueMetrics = new QueueMetrics(registry);
  }

  /** Counts a finished reconcile. */
  reconciled(controller: string, result: ReconcileResult, seconds: number): void {
    const isError = result === 'error' || result === 'terminal';
    this.totals.of(controller, isError ? 'error' : result).add();
    if (isError) this.errors.of(controller).add();
    if (result === 'terminal') this.terminalErrors.of(controller).add();
    this.durations.of(controller).observe(seconds);
  }

  /** Counts what controller-runtime reports as a panic. */
  panicked(controller: string): void {
    this.panics.of(controller).add();
  }

  /** Shows the depth of a controller's queue; a later one of that name takes its place. */
  watchQueue(controller: string, depth: () => number): void {
    this.queues.set(controller, depth);
  }

  /** Shows whether something keeps a controller from its work; a later one of that name takes its place. */
  watchProblem(controller: string, problem: () => string | undefined): void {
    this.problems.set(controller, problem);
  }

  /** Counts and times what goes through a controller's queue. */
  followQueue(controller: string, clock: Clock): WorkQueueObserver {
    return this.queueMetrics.follow(this.queueName(controller), controller, clock);
  }

  private queueName(controller: string): string {
    return this.queueNames[controller] ?? controller;
  }
}
