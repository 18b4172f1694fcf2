import { type Cri, callUnary, forwardingCri, type UnaryMethod } from '@orrery/cri';
import type { Clock } from '@orrery/runtime';
import { Durations, exponentialBuckets, type MetricsRegistry } from '@orrery/service';

type Connection = Cri & { close(): void };

const buckets = exponentialBuckets(0.005, 2.5, 14);
const labels = ['operation_type'];
const operationTypes = new Map<string, string>();

/** The connection to a runtime, with its unary calls and their failures and durations in `registry`. */
export function withOperationCounters(runtime: Connection, registry: MetricsRegistry, clock: Clock): Connection {
  const counter = (name: string, help: string) => registry.counter({ name, help, labels });
  const calls = counter('kubelet_runtime_operations_total', 'Calls of the container runtime');
  const errors = counter('kubelet_runtime_operations_errors_total', 'Failed calls of the container runtime');
  const durations = new Durations(registry, clock, {
    name: 'kubelet_runtime_operations_duration_seconds',
    help: 'Time that calls of the container runtime took',
    labels,
    buckets,
  });
  const forward = (method: UnaryMethod, request: unknown) => {
    const type = operationTypes.getOrInsertComputed(method, operationType);
    calls.of(type).add();
    const startedAt = clock.monotonic();
    const response = callUnary(runtime, method, request);
    response.then(
      () => durations.since(startedAt, type),
      () => {
        durations.since(startedAt, type);
        errors.of(type).add();
      },
    );
    return response;
  };
  return forwardingCri(forward, {
    getContainerEvents: (request, signal) => runtime.getContainerEvents(request, signal),
    close: () => runtime.close(),
  });
}

/** Upstream's name: `run_podsandbox` for `runPodSandbox`. */
function operationType(method: string): string {
  const words = method.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
  return words.replace('pod_sandbox', 'podsandbox').replace('container_resources', 'container');
}
