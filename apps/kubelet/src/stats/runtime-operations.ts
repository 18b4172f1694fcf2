import type { Cri } from '@orrery/cri';
import type { Clock } from '@orrery/runtime';
import { Durations, exponentialBuckets, type MetricsRegistry } from '@orrery/service';

type Call = (request: unknown) => Promise<unknown>;

/** The connection to a runtime, with its unary calls and their failures and durations in `registry`. */
export function withOperationCounters<T extends Cri & { close(): void }>(
  runtime: T,
  registry: MetricsRegistry,
  clock: Clock,
): T {
  const counter = (name: string, help: string) => registry.counter({ name, help, labels: ['operation_type'] });
  const calls = counter('kubelet_runtime_operations_total', 'Calls of the container runtime');
  const errors = counter('kubelet_runtime_operations_errors_total', 'Failed calls of the container runtime');
  const durations = new Durations(registry, clock, {
    name: 'kubelet_runtime_operations_duration_seconds',
    help: 'Time that calls of the container runtime took',
    labels: ['operation_type'],
    buckets: exponentialBuckets(0.005, 2.5, 14),
  });
  const { close: _close, getContainerEvents: _events, ...unary } = runtime;
  const counted = Object.entries(unary as Record<string, Call>).map(([method, call]): [string, Call] => {
    let operation: string | undefined;
    const count: Call = (request) => {
      operation ??= operationType(method);
      const type = operation;
      calls.of(type).add();
      const startedAt = clock.monotonic();
      const response = call(request);
      response.then(
        () => durations.since(startedAt, type),
        () => {
          durations.since(startedAt, type);
          errors.of(type).add();
        },
      );
      return response;
    };
    return [method, count];
  });
  return { ...runtime, ...Object.fromEntries(counted) };
}

/** Upstream's name: `run_podsandbox` for `runPodSandbox`. */
function operationType(method: string): string {
  const words = method.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
  return words.replace('pod_sandbox', 'podsandbox').replace('container_resources', 'container');
}
