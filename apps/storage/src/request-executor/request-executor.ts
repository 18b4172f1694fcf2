import { checkRequest, isKvError, keyBytes, mayChange, NoSpaceError, type Quota } from '@orrery/kv';
import { storagev1 } from '@orrery/proto';
import { awaited, type Ids, sleepOrStop, type Task, taskPromise } from '@orrery/runtime';
import { ReadUnavailableError, TooManyReadsError } from '../consensus/raft-node-errors.ts';
import { gradualHash } from '../consistency-check/gradual-hash.ts';
import { AnsweredRequests } from '../state-machine/answered-requests.ts';
import { encodeRequest } from '../state-machine/log-command.ts';
import { encodeStorageRequest } from '../state-machine/put-request.ts';
import type { StateMachine } from '../state-machine/state-machine.ts';
import {
  errorResult,
  kvErrorResult,
  notLeader,
  revisionOfChange,
  type StorageResult,
  tooLarge,
  tooManyRequests,
  unavailable,
} from '../state-machine/storage-result.ts';
import { isUnavailable, LeaderCall, type LeaderCallParts } from './leader-call.ts';
import { memberStatus } from './member-status.ts';
import { Membership } from './membership.ts';

export interface RequestExecutorParts extends LeaderCallParts {
  readonly member: string;
  readonly state: StateMachine;
  readonly leases: LeaseTimes;
  readonly quota: Quota;
  readonly ids: Ids;
  /** A compaction never goes beyond it: what the registry log has not got must stay. */
  readonly publishedRevision: () => number;
}

/** Time that leases have left, by the leader's clock. */
export interface LeaseTimes {
  /** Gives the lease its whole time again. Asked only at the leader, behind a read barrier. */
  renew(id: string): Promise<StorageResult>;
  /** Seconds left; asked only at the leader. */
  remainingSeconds(id: string): number;
}

type Operation = NonNullable<storagev1.Request['operation']>;

/** Bytes of one request: a value of etcd's default maximum of 1.5 MiB with its key and room to spare. */
export const REQUEST_BYTES_MAX = 2 * 1024 * 1024;

/** Results of membership changes and leadership transfers that are remembered. */
const RECONFIGURATIONS_MAX = 64;

/** How long a compaction waits for the registry log, and how often it looks. */
const publishWaitMsMax = 2_000;
const publishPollMs = 10;

export interface ExecuteOptions {
  /** False for what another member has forwarded, so that no request goes in circles. */
  readonly mayForward: boolean;
  /** The request as it came, where it did not come as an object. */
  readonly encoded?: Uint8Array;
  /** A longer range is cut, and says `more`. */
  readonly rangeBytesMax?: number;
}

/**
 * Carries out requests of whatever face. Every member answers reads from its own state, after the leader has confirmed that it is new enough;
 * changes, and what only the leader knows, go to the leader.
 */
export class RequestExecutor {
  readonly #stopping = new AbortController();
  readonly #leader: LeaderCall;
  readonly #membership: Membership;
  /** By request id. A client that repeats a request while the disk is slow must not double the disk's work. */
  readonly #proposed = new Map<string, Promise<StorageResult>>();
  readonly #reconfigured = new AnsweredRequests(RECONFIGURATIONS_MAX);

  constructor(private readonly parts: RequestExecutorParts) {
    this.#leader = new LeaderCall(parts, this.#stopping.signal);
    this.#membership = new Membership({
      node: parts.node,
      published: (member) => parts.state.members.get(member),
      publish: (member) => this.#propose({ requestId: '', operation: { $case: 'publishMember', value: { member } } }),
    });
  }

  /** Requests that wait for a leader are answered: it is not known what became of them. */
  stop(): void {
    this.#stopping.abort();
  }

  /** Never rejects but for broken invariants: what goes wrong is an error in the answer. */
  execute(request: storagev1.Request, options: ExecuteOptions): Promise<storagev1.Response> {
    return taskPromise(this.executing(request, options));
  }

  /** As `execute`, within a task. */
  *executing(request: storagev1.Request, options: ExecuteOptions): Task<storagev1.Response> {
    const { operation } = request;
    if (options.encoded !== undefined && options.encoded.length > REQUEST_BYTES_MAX) {
      return this.#response(tooLarge());
    }
    if (operation === undefined) {
      return this.#response(errorResult(storagev1.Error_Code.CODE_INVALID_ARGUMENT, 'the request has no operation'));
    }
    const read = this.#asRead(operation, options.rangeBytesMax);
    if (read !== undefined) return yield* awaited(this.#read(read));
    if (this.parts.node.isLeader) {
      // The short way of most requests: nobody to look for, nothing to repeat.
      const answer = yield* awaited(this.#atLeader(request, operation, options.encoded));
      if (!options.mayForward || !isUnavailable(answer) || request.requestId === '') return answer;
    } else if (!options.mayForward) return this.#response(notLeader());
    const repeatable = request.requestId !== '' || isHarmless(operation);
    // The bus may deliver a request twice, and only an id tells the leader that it is the same one.
    const forwarded = repeatable ? request : { ...request, requestId: this.#newRequestId() };
    const original = repeatable ? options.encoded : undefined;
    const encoded = (): Uint8Array => original ?? encodeStorageRequest(forwarded);
    const here = (): Promise<storagev1.Response> => this.#atLeader(forwarded, operation, original);
    const answer = yield* awaited(this.#leader.answer(encoded, here, repeatable));
    return answer.header === undefined ? this.#response(answer.result) : answer;
  }

  /** With the revision, because seeded ids may begin anew after a restart. */
  #newRequestId(): string {
    return `${this.parts.state.store.revision}/${this.parts.ids.uuid()}`;
  }

  // Reads.

  /** How to answer it here; `undefined` where it takes the leader. */
  #asRead(operation: Operation, rangeBytesMax?: number): Read | undefined {
    const { state, timers } = this.parts;
    switch (operation.$case) {
      case 'status':
        return { barrier: false, answer: () => ({ $case: 'status', value: memberStatus(this.parts) }) };
      case 'range': {
        const { value } = operation;
        return {
          barrier: !value.serializable,
          answer: () => ({ $case: 'range', value: state.store.range(value, rangeBytesMax) }),
        };
      }
      case 'txn':
        if (mayChange(operation.value)) return undefined;
        return { barrier: true, answer: () => ({ $case: 'txn', value: state.store.readTxn(operation.value) }) };
      case 'hash':
        return {
          barrier: false,
          answer: async () => ({
            $case: 'hash',
            value: await gradualHash(state.store, operation.value.revision, timers),
          }),
        };
      case 'leaseLeases':
        return {
          barrier: true,
          answer: () => ({ $case: 'leaseLeases', value: { ids: state.store.leases().map(({ id }) => id) } }),
        };
      case 'memberList':
        return {
          barrier: operation.value.linearizable,
          answer: () => ({ $case: 'memberList', value: { members: this.#membership.list() } }),
        };
      case 'alarm':
        if (operation.value.action !== storagev1.AlarmRequest_Action.ACTION_GET) return undefined;
        return {
          barrier: true,
          answer: () => ({ $case: 'alarm', value: { alarms: [...state.alarms.matching(operation.value)] } }),
        };
      default:
        return undefined;
    }
  }

  async #read({ barrier, answer }: Read): Promise<storagev1.Response> {
    try {
      if (barrier) await this.parts.node.readBarrier();
      // Taken with the content: more entries may be applied during any `await`.
      const { revision } = this.parts.state.store;
      const result = await answer();
      return this.#response(result, revision);
    } catch (error) {
      if (error instanceof ReadUnavailableError) return this.#response(unavailable('etcdserver: request timed out'));
      if (error instanceof TooManyReadsError) return this.#response(tooManyRequests());
      if (isKvError(error)) return this.#response(kvErrorResult(error));
      throw error;
    }
  }

  // At the leader.

  #atLeader(request: storagev1.Request, operation: Operation, encoded?: Uint8Array): Promise<storagev1.Response> {
    if (operation.$case === 'leaseTimeToLive') return this.#timeToLive(operation.value);
    const result = this.#proposed.get(request.requestId) ?? this.#change(request, operation, encoded);
    return result.then((done) => this.#response(done, revisionOfChange(done)));
  }

  #change(request: storagev1.Request, operation: Operation, encoded?: Uint8Array): Promise<StorageResult> {
    switch (operation.$case) {
      case 'leaseKeepAlive':
        return this.#keepAlive(operation.value.id);
      case 'memberChange':
        return this.#once(request.requestId, () => this.#membership.change(operation.value));
      case 'moveLeader':
        return this.#once(request.requestId, () => this.#membership.moveLeader(operation.value.target));
      case 'compact':
        return this.#compact(request, operation.value.revision);
      case 'txn':
      case 'leaseGrant':
        return refused(operation) ?? this.#withinQuota(operation) ?? this.#propose(request, encoded);
      default:
        return this.#propose(request, encoded);
    }
  }

  /** For changes that the state machine does not deduplicate: a repeated request gets the result of the first. */
  #once(requestId: string, change: () => Promise<StorageResult>): Promise<StorageResult> {
    const known = this.#reconfigured.get(requestId);
    if (known !== undefined) return Promise.resolve(known);
    const result = change().then((done) => {
      if (done.$case !== 'error') this.#reconfigured.remember(requestId, done);
      return done;
    });
    return this.#pending(requestId, result);
  }

  #propose(request: storagev1.Request, encoded?: Uint8Array): Promise<StorageResult> {
    const { node, clock } = this.parts;
    const data = encodeRequest(clock.now(), encoded ?? encodeStorageRequest(request));
    return this.#pending(request.requestId, node.propose(data));
  }

  #pending(requestId: string, result: Promise<StorageResult>): Promise<StorageResult> {
    if (requestId === '') return result;
    this.#proposed.set(requestId, result);
    const forget = (): boolean => this.#proposed.delete(requestId);
    result.then(forget, forget);
    return result;
  }

  /** What would exceed the quota is refused, and has an alarm raised that refuses the rest until an operator has made space. */
  #withinQuota(operation: Operation): Promise<StorageResult> | undefined {
    const { quota, state, member, node } = this.parts;
    if (!quota.exceededBy(state.store.bytesUsed, operation)) return undefined;
    const type = storagev1.AlarmType.ALARM_TYPE_NO_SPACE;
    const raised = state.alarms.matching({ member, type }).length > 0;
    const action = storagev1.AlarmRequest_Action.ACTION_ACTIVATE;
    const alarm: Operation = { $case: 'alarm', value: { action, member, type } };
    // The answer does not wait for it: where it is lost, the next request that is too much raises it.
    if (!raised && node.isLeader) void this.#propose({ requestId: '', operation: alarm });
    return Promise.resolve(kvErrorResult(new NoSpaceError()));
  }

  /** A deposed leader must not promise time: only behind a barrier is it sure to lead. */
  async #keepAlive(id: string): Promise<StorageResult> {
    const { node, leases } = this.parts;
    if (!node.isLeader) return unavailable('etcdserver: not leader');
    const { result: behind } = await this.#read({ barrier: true, answer: () => OF_NO_CONCERN });
    return behind?.$case === 'error' ? behind : leases.renew(id);
  }

  #timeToLive({ id, keys }: storagev1.LeaseTimeToLiveRequest): Promise<storagev1.Response> {
    const { state, leases } = this.parts;
    const answer = (): StorageResult => {
      const lease = state.store.lease(id);
      if (lease === undefined) return timeToLive({ id, ttlSeconds: -1, grantedTtlSeconds: 0, keys: [] });
      const ttlSeconds = leases.remainingSeconds(id);
      const attached = keys ? [...lease.keys].sort().map(keyBytes) : [];
      return timeToLive({ id, ttlSeconds, grantedTtlSeconds: lease.ttlSeconds, keys: attached });
    };
    return this.#read({ barrier: true, answer });
  }

  /** A compaction must leave what the registry log has not got yet, so it waits for that. The state machine rejects revisions that are out of range. */
  async #compact(request: storagev1.Request, revision: number): Promise<StorageResult> {
    const { node, state, publishedRevision, timers } = this.parts;
    const { signal } = this.#stopping;
    const isUnpublished = (): boolean =>
      revision > Math.max(1, state.store.compactRevision, publishedRevision()) && revision <= state.store.revision;
    for (let waitedMs = 0; isUnpublished(); waitedMs += publishPollMs) {
      if (waitedMs >= publishWaitMsMax || signal.aborted || !node.isLeader)
        return unavailable('etcdserver: request timed out');
      await sleepOrStop(timers, publishPollMs, signal);
    }
    return this.#propose(request);
  }

  /** `revision`: at which the result was produced. */
  #response(result: storagev1.Response['result'], revision = this.parts.state.store.revision): storagev1.Response {
    const { member, node } = this.parts;
    return { header: { member, term: node.term, revision }, result };
  }
}

/** A request that any member answers, once it is new enough where `barrier` says so. */
interface Read {
  readonly barrier: boolean;
  readonly answer: () => StorageResult | Promise<StorageResult>;
}

const OF_NO_CONCERN: StorageResult = { $case: 'compact', value: {} };

function timeToLive(value: storagev1.LeaseTimeToLiveResponse): StorageResult {
  return { $case: 'leaseTimeToLive', value };
}

/** What can never be done does not get into the log. */
function refused(operation: Operation): Promise<StorageResult> | undefined {
  try {
    checkRequest(operation);
    return undefined;
  } catch (error) {
    if (isKvError(error)) return Promise.resolve(kvErrorResult(error));
    throw error;
  }
}

function isHarmless({ $case }: Operation): boolean {
  return $case === 'leaseKeepAlive' || $case === 'leaseTimeToLive';
}
