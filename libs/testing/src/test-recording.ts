import type { Bus, Subjects } from '@orrery/bus';
import type { ServicePlan } from '@orrery/cluster';
import { type History, OperationJournal, RemoteHistory, type Retention } from '@orrery/history';
import type { Disk, Host } from '@orrery/runtime';

/** Virtual time has no real clock beside it, and advancing it must not remove history. */
export const testRetention: Partial<Retention> = { ageMaxMs: Number.MAX_SAFE_INTEGER };

/** For a cluster that was planned without it. */
export function recorderPlan(retention: Partial<Retention>): ServicePlan {
  const settings = { ...testRetention, ...retention };
  return { service: 'recorder', unit: 'recorder-1', instance: 'recorder-1', role: 'recorder', settings };
}

/** The recorder's `History`, for a cluster in which a request may need virtual time to pass. */
export function settledHistory(bus: Bus, subjects: Subjects, settle: <R>(work: Promise<R>) => Promise<R>): History {
  return new RemoteHistory({ request: (...request) => settle(bus.request(...request)) }, subjects);
}

/** Records a test cluster's operations, also before its recorder starts. */
export function testJournal(
  host: Host,
  bus: Bus,
  subjects: Subjects,
  diskOf: (unit: string) => Disk,
): OperationJournal {
  return new OperationJournal({ writer: 'launcher', host, subjects, bus: () => bus, disk: () => diskOf('recorder-1') });
}
