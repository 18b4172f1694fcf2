import {
  type Bus,
  BusClosedError,
  isUnanswered,
  NoResponderError,
  PayloadTooLargeError,
  type Subjects,
} from '@orrery/bus';
import { decodeShared, encodeMessage, storagev1 } from '@orrery/proto';
import { awaited, Backoff, type Host, type Milliseconds, type Task, type Timer } from '@orrery/runtime';
import { ValueTooLargeError } from './storage-errors.ts';

/** A request without a response after this may be waiting at a member that is frozen, cut off or out of space. */
const overdueAfterMs = 250;
const lookupBackoff = { initialMs: 100, maxMs: 400 };
const lookupTimeoutMs = 1_000;

/** Resolved without a value when it is abandoned. */
type Attempt = PromiseWithResolvers<Uint8Array | undefined>;

/**
 * Chooses the storage member for each request. At first the broker does, but it knows only which members are connected. While a request is overdue,
 * the members are asked who leads; from then on requests go to the leader, the one member that is known to work.
 * A storage that is only slow gets these lookups, and no second copy of each request.
 */
export class StorageRoute {
  private leader: { readonly member: string; readonly term: number } | undefined;
  private readonly pending = new Set<Attempt>();
  private readonly overdue = new Set<Attempt>();
  private nextLookup: Timer | undefined;
  private stopListening: (() => void) | undefined;

  constructor(
    private readonly bus: Bus,
    private readonly subjects: Subjects,
    private readonly host: Host,
  ) {}

  /** `undefined`: no response; `'rerouted'`: the route has changed. Send it again with the same id. Throws `ValueTooLargeError` and the bus's other errors. */
  *request(data: Uint8Array, timeoutMs: Milliseconds): Task<storagev1.Response | 'rerouted' | undefined> {
    const { leader } = this;
    const subject = leader === undefined ? this.subjects.kv() : this.subjects.kvMember(leader.member);
    const attempt: Attempt = Promise.withResolvers();
    this.pending.add(attempt);
    // The request or its response may have gone with the old connection.
    this.stopListening ??= this.bus.onReconnect(() => this.abandonAll());
    const late = this.host.timers.after(overdueAfterMs, () => this.noteOverdue(attempt));
    try {
      this.bus.request(subject, data, { timeoutMs }).then(attempt.resolve, attempt.reject);
      const answer = yield* awaited(attempt.promise);
      if (answer === undefined) return 'rerouted';
      const response = decodeShared(storagev1.Response, answer);
      if (!isNotLeader(response)) return response;
    } catch (error) {
      if (error instanceof PayloadTooLargeError)
        throw new ValueTooLargeError('too large for the bus', { cause: error });
      if (!isUnanswered(error)) throw error;
      if (!(error instanceof NoResponderError)) return undefined;
    } finally {
      late.cancel();
      this.forget(attempt);
    }
    // That member is gone or has stepped down.
    if (this.leader === leader) this.leader = undefined;
    return undefined;
  }

  private forget(attempt: Attempt): void {
    this.pending.delete(attempt);
    this.overdue.delete(attempt);
    if (this.overdue.size === 0) this.nextLookup?.cancel();
    if (this.pending.size > 0) return;
    this.stopListening?.();
    this.stopListening = undefined;
  }

  private noteOverdue(attempt: Attempt): void {
    this.overdue.add(attempt);
    if (this.overdue.size === 1) this.keepLookingUp(new Backoff(lookupBackoff, this.host.random));
  }

  /** No lookup waits for the one before, which may have gone to the silent member too. */
  private keepLookingUp(backoff: Backoff): void {
    this.nextLookup = this.host.timers.after(backoff.next(), () => this.keepLookingUp(backoff));
    this.lookUp().catch((error: unknown) => {
      if (isUnanswered(error) || error instanceof BusClosedError) return;
      this.host.logger.warn("cannot look up storage's leader", { error });
    });
  }

  private async lookUp(): Promise<void> {
    const request = encodeMessage(storagev1.Request, { requestId: '', operation: { $case: 'status', value: {} } });
    const answer = await this.bus.request(this.subjects.kv(), request, { timeoutMs: lookupTimeoutMs });
    const { result } = storagev1.Response.decode(answer);
    if (result?.$case !== 'status') return;
    const { leader: member, raftTerm: term } = result.value;
    // A member that is cut off still names the leader of an earlier term.
    if (member === '' || term <= (this.leader?.term ?? 0)) return;
    this.leader = { member, term };
    this.abandonAll();
  }

  private abandonAll(): void {
    for (const attempt of this.pending) attempt.resolve(undefined);
  }
}

function isNotLeader({ result }: storagev1.Response): boolean {
  return result?.$case === 'error' && result.value.code === storagev1.Error_Code.CODE_NOT_LEADER;
}
