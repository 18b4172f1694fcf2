import type { Subjects } from '@orrery/bus';

/** Where the launcher of a dashboard's host serves `HostsRequest`s. It is among the chaos subjects, because it needs the same permission. */
export function hostsSubject(subjects: Subjects, dashboard: string): string {
  return subjects.chaos('orrery', dashboard);
}

/** Where it serves `HealthRequest`s. */
export function healthSubject(subjects: Subjects, dashboard: string): string {
  return subjects.chaos('orrery', `${dashboard}-health`);
}
