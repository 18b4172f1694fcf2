import type { Bus, Subjects } from '@orrery/bus';
import { encodeMessage, shareMessage, storagev1 } from '@orrery/proto';
import { awaited, Backoff, type Host, type Task, taskPromise } from '@orrery/runtime';
import {
  FutureRevisionError,
  LeaseNotFoundError,
  RevisionCompactedError,
  StorageFullError,
  StorageRequestError,
  StorageUnavailableError,
  ValueTooLargeError,
} from './storage-errors.ts';
import { StorageRoute } from './storage-route.ts';

type Operation = NonNullable<storagev1.Request['operation']>;
type Result = NonNullable<storagev1.Response['result']>;

interface Answer<Case extends Result['$case']> {
  readonly header: storagev1.ResponseHeader;
  readonly value: Extract<Result, { $case: Case }>['value'];
}

/** How long one attempt may take, how long all together, and the pauses in between. */
const attemptTimeoutMs = 3_000;
const patienceMs = 15_000;
const retryBackoff = { initialMs: 20, maxMs: 500 };
/** A request that a dying broker lost is repeated sooner, unless it is a list, which may rightly take long. */
const firstAttemptTimeoutMs = 1_500;

/**
 * Requests to storage with patience: a request is repeated with the same id until it is answered, so that a write is carried out at
 * most once while leaders change.
 */
export class StorageConnection {
  private readonly route: StorageRoute;

  constructor(
    bus: Bus,
    subjects: Subjects,
    private readonly host: Host,
    private readonly sharesObjects = false,
  ) {
    this.route = new StorageRoute(bus, subjects, host);
  }

  call<Case extends Result['$case']>(operation: Operation, expected: Case): Promise<Answer<Case>> {
    return taskPromise(this.calling(operation, expected));
  }

  /** As `call`, within a task. */
  *calling<Case extends Result['$case']>(
    operation: Operation,
    expected: Case,
    traceParent?: string,
  ): Task<Answer<Case>> {
    const message = { requestId: this.host.ids.uuid(), operation, traceParent };
    const request = encodeMessage(storagev1.Request, message);
    if (this.sharesObjects) shareMessage(request, message);
    const giveUpAt = this.host.clock.monotonic() + patienceMs;
    let backoff: Backoff | undefined;
    const isList = operation.$case === 'range' && operation.value.rangeEnd.length > 0;
    for (let timeoutMs = isList ? attemptTimeoutMs : firstAttemptTimeoutMs; ; timeoutMs = attemptTimeoutMs) {
      const response = yield* this.route.request(request, timeoutMs);
      const result = response === 'rerouted' ? undefined : response?.result;
      if (typeof response === 'object' && result !== undefined && !isUnavailable(result)) {
        if (result.$case === 'error') throw errorOf(result.value);
        if (result.$case !== expected || response.header === undefined) {
          throw new StorageRequestError(`storage answered ${result.$case}, not ${expected}`);
        }
        return { header: response.header, value: result.value as Answer<Case>['value'] };
      }
      if (this.host.clock.monotonic() >= giveUpAt) throw new StorageUnavailableError('storage does not answer');
      if (response === 'rerouted') continue;
      backoff ??= new Backoff(retryBackoff, this.host.random);
      yield* awaited(this.host.timers.sleep(backoff.next()));
    }
  }
}

function isUnavailable(result: Result): boolean {
  return result.$case === 'error' && result.value.code === storagev1.Error_Code.CODE_UNAVAILABLE;
}

function errorOf(error: storagev1.Error): Error {
  switch (error.code) {
    case storagev1.Error_Code.CODE_COMPACTED:
      return new RevisionCompactedError(error.compactRevision);
    case storagev1.Error_Code.CODE_FUTURE_REVISION:
      return new FutureRevisionError(error.message);
    case storagev1.Error_Code.CODE_LEASE_NOT_FOUND:
      return new LeaseNotFoundError(error.message);
    case storagev1.Error_Code.CODE_NO_SPACE:
      return new StorageFullError(error.message);
    case storagev1.Error_Code.CODE_TOO_LARGE:
      return new ValueTooLargeError(error.message);
    default:
      return new StorageRequestError(error.message);
  }
}
