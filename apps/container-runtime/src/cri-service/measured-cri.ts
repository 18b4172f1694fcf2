import { type Cri, callUnary, forwardingCri } from '@orrery/cri';
import type { Clock } from '@orrery/runtime';
import { Durations, exponentialBuckets, type MetricsRegistry } from '@orrery/service';

const buckets = exponentialBuckets(0.001, 4, 10);
const grpcNames = new Map<string, string>();

/** The same runtime, with its unary calls timed, whichever client makes them. */
export function measuredCri(runtime: Cri, registry: MetricsRegistry, clock: Clock): Cri {
  const durations = new Durations(registry, clock, {
    name: 'orrery_runtime_request_duration_seconds',
    help: 'Time that CRI calls took.',
    labels: ['method', 'result'],
    buckets,
  });
  return forwardingCri(
    (method, request) => durations.timeResult(() => callUnary(runtime, method, request), grpcName(method)),
    { getContainerEvents: (request, signal) => runtime.getContainerEvents(request, signal) },
  );
}

function grpcName(method: string): string {
  return grpcNames.getOrInsertComputed(method, () => method.charAt(0).toUpperCase() + method.slice(1));
}
