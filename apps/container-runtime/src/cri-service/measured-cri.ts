import { type Cri, callUnary, unaryCri } from '@orrery/cri';
import type { Clock } from '@orrery/runtime';
import { Durations, exponentialBuckets, type MetricsRegistry } from '@orrery/service';

/** The same runtime, with its unary calls timed, whichever client makes them. */
export function measuredCri(runtime: Cri, registry: MetricsRegistry, clock: Clock): Cri {
  const durations = new Durations(registry, clock, {
    name: 'orrery_runtime_request_duration_seconds',
    help: 'Time that CRI calls took.',
    labels: ['method', 'result'],
    buckets: exponentialBuckets(0.001, 4, 10),
  });
  return {
    ...unaryCri((method) => {
      const name = method.charAt(0).toUpperCase() + method.slice(1);
      return (request) => durations.timeResult(() => callUnary(runtime, method, request), name);
    }),
    getContainerEvents: (request, signal) => runtime.getContainerEvents(request, signal),
  };
}
