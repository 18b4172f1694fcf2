import { type ApiClient, ApiEventRecorder, type EventRecorder } from '@orrery/client';
import type { Host } from '@orrery/runtime';

export type EventRecorders = (schedulerName: string) => EventRecorder;

const actions: Readonly<Record<string, string>> = { Scheduled: 'Binding', Preempted: 'Preempting' };
const actionOf = (reason: string) => actions[reason] ?? 'Scheduling';

/** One recorder for each scheduler name. */
export function eventRecorders(api: ApiClient, host: Host, instance: string): EventRecorders {
  const known = new Map<string, EventRecorder>();
  return (component) =>
    known.getOrInsertComputed(
      component,
      () => new ApiEventRecorder(api, host, { component, series: { instance: `${component}-${instance}`, actionOf } }),
    );
}
