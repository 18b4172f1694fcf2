import type { Cri } from '@orrery/cri';
import type { MetricsRegistry } from '@orrery/service';

type Call = (request: unknown) => Promise<unknown>;

/** The connection to a runtime, with its unary calls and their failures counted in `registry`. */
export function withOperationCounters<T extends Cri & { close(): void }>(runtime: T, registry: MetricsRegistry): T {
  const counter = (name: string, help: string) => registry.counter({ name, help, labels: ['operation_type'] });
  const calls = counter('kubelet_runtime_operations_total', 'Calls of the container runtime');
  const errors = counter('kubelet_runtime_operations_errors_total', 'Failed calls of the container runtime');
  const { close: _close, getContainerEvents: _events, ...unary } = runtime;
  const counted = Object.entries(unary as Record<string, Call>).map(([method, call]): [string, Call] => {
    let operation: string | undefined;
    const count: Call = (request) => {
      operation ??= operationType(method);
      calls.of(operation).add();
      const response = call(request);
      response.catch(() => errors.of(operationType(method)).add());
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
