import type { Host } from '@orrery/runtime';
import type { Bus, Log } from './bus.ts';
import type { ProcessBroker } from './near-first/process-broker.ts';
import type { Subjects } from './subjects.ts';

/** Bytes of the registry log that are kept where nothing else is configured; whoever falls further behind lists again. */
const REGISTRY_LOG_BYTES_MAX = 512 * 1024 * 1024;
/** As long as storage keeps its history at most. Without it even an idle cluster's Lease renewals would fill the log to its size limit. */
export const REGISTRY_LOG_AGE_MAX_MS = 10 * 60_000;
/** Longer than JetStream's leader election, which takes up to nine seconds. */
const STUCK_AFTER_MS = 15_000;

/** The registry log of a cluster. `bytesMax` is the writer's to say; followers leave it out. */
export function openRegistryLog(bus: Bus, subjects: Subjects, bytesMax = REGISTRY_LOG_BYTES_MAX): Promise<Log> {
  return bus.log(subjects.registryLog(), { subjects: [subjects.registryOfAll()], bytesMax });
}

/** The registry log as its writer opens it: it is a copy of storage, so a stream that is stuck is deleted and written again. */
export function openRegistryLogToWrite(bus: Bus, subjects: Subjects, bytesMax = REGISTRY_LOG_BYTES_MAX): Promise<Log> {
  const limits = { bytesMax, ageMaxMs: REGISTRY_LOG_AGE_MAX_MS, discardsAfterMs: STUCK_AFTER_MS };
  return bus.log(subjects.registryLog(), { subjects: [subjects.registryOfAll()], ...limits });
}

/** Feeds the consumers of one process from the broker, for a cluster whose storage leader may be on another host. Ends when the signal aborts. */
export async function mirrorRegistryLog(
  near: ProcessBroker,
  far: Bus,
  subjects: Subjects,
  host: Pick<Host, 'timers' | 'logger'>,
  signal: AbortSignal,
): Promise<void> {
  const end = near.logEnd(subjects.registryLog(), {
    subjects: [subjects.registryOfAll()],
    bytesMax: REGISTRY_LOG_BYTES_MAX,
  });
  void end.mirror(await openRegistryLog(far, subjects), host, signal);
}
