import { type ApiClient, ApiEventRecorder, type EventRecorder } from '@orrery/client';
import type { Host } from '@orrery/runtime';

export type EventRecorders = (schedulerName: string) => EventRecorder;

/** One recorder for each scheduler name. */
export function eventRecorders(api: ApiClient, host: Host): EventRecorders {
  const known = new Map<string, EventRecorder>();
  return (component) => {
    const recorder = known.get(component) ?? new ApiEventRecorder(api, host, { component });
    known.set(component, recorder);
    return recorder;
  };
}
