import { type Bus, NoResponderError, RequestTimeoutError } from '@orrery/bus';
import { statusv1 } from '@orrery/proto';
import { AbortedError, type Milliseconds, type Timers } from '@orrery/runtime';
import type { UnitHealth } from '@orrery/service';

const answerTimeout: Milliseconds = 1_000;
/** Between two questions to a service that does not answer yet. */
const retryDelay: Milliseconds = 50;

/** What a service says of its health; one that does not answer, or has not started yet, is not healthy. */
export async function askStatus(bus: Bus, subject: string): Promise<UnitHealth> {
  const status = await askOnce(bus, subject);
  return status
    ? healthOf(status)
    : { healthy: false, message: 'does not answer', reason: 'Unresponsive', version: '' };
}

export function healthOf(status: statusv1.StatusResponse): UnitHealth {
  const failed = status.checks.find((check) => !check.healthy);
  const message = failed?.message ?? (status.starting ? 'starting' : '');
  const reason = failed?.reason === statusv1.CheckReason.CHECK_REASON_DISK_FULL ? 'DiskFull' : undefined;
  const { healthy, version, build, leader, revision = status.consumedRevision } = status;
  return { healthy, message, reason, version, build, leader, revision };
}

/** Resolves when the process `processId` answers there that it has started; rejects with `AbortedError` when `gone` aborts first. */
export async function awaitStatus(
  bus: Bus,
  subject: string,
  processId: number,
  timers: Timers,
  gone: AbortSignal,
): Promise<void> {
  for (;;) {
    const status = await askOnce(bus, subject);
    if (status?.processId === processId && !status.starting) return;
    if (gone.aborted) throw new AbortedError(`waiting for ${subject}`);
    await timers.sleep(retryDelay, gone);
  }
}

/** `undefined` without a response. */
export async function askOnce(
  bus: Bus,
  subject: string,
  timeoutMs = answerTimeout,
): Promise<statusv1.StatusResponse | undefined> {
  try {
    const answer = await bus.request(subject, statusv1.StatusRequest.encode({}).finish(), { timeoutMs });
    return statusv1.StatusResponse.decode(answer);
  } catch (error) {
    if (error instanceof NoResponderError || error instanceof RequestTimeoutError) return undefined;
    throw error;
  }
}
