import type { registryv1 } from '@orrery/proto';
import type { Milliseconds } from '@orrery/runtime';
import type { Operation } from './operation.ts';

/** An object by its storage resource. `group` is empty for the core group, `namespace` for cluster-scoped objects. */
export interface ObjectRef {
  /** The API group; empty for the core group. */
  readonly group: string;
  /** The plural, as in a URL: `deployments`. */
  readonly resource: string;
  /** Empty for a cluster-scoped object. */
  readonly namespace: string;
  /** The object's `metadata.name`. */
  readonly name: string;
}

/** Each field that is given must match. */
export type Selection = Partial<ObjectRef>;

/** One version of an object. */
export interface ObjectVersion extends ObjectRef {
  /** Its resourceVersion. */
  readonly revision: number;
  /** The JSON as the registry log has it, with `metadata.resourceVersion`. Ciphertext where storage encrypts it: see `isEncrypted`. */
  readonly object: Uint8Array;
}

/** Who made a write, and which changes led to it. */
export type Cause = registryv1.Cause;

/** One write. For a deletion, `object` is the last state. */
export interface Change extends ObjectVersion {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED';
  readonly timeMs: Milliseconds;
  /** `undefined` for data of older releases, and for what storage did itself, such as expiring an Event. */
  readonly cause: Cause | undefined;
}

export interface Moment {
  readonly revision: number;
  readonly timeMs: Milliseconds;
}

/** What is recorded. The state is known at `first`, at `last`, and at each revision between them that is in no gap. */
export interface Span {
  readonly first: Moment;
  readonly last: Moment;
  /** The recorder was down or its disk was full: the revisions between `after` and `before`, both excluded, are unknown. */
  readonly gaps: readonly { readonly after: Moment; readonly before: Moment }[];
}

export interface ChangeQuery extends Selection {
  /** Exclusive. Default: from the beginning. */
  readonly after?: number;
  /** Inclusive. Default: to the end. */
  readonly upTo?: number;
  readonly limit: number;
  /** The newest `limit` changes, newest first. Default: the oldest, oldest first. */
  readonly newestFirst?: boolean;
}

/** What one run of an API server knows of the requests that leave no write. Each moment has the newest revision at that time. */
export interface RequestLog {
  /** With `first`, it identifies the run. */
  readonly instance: string;
  readonly first: Moment;
  /** When it was read. */
  readonly last: Moment;
  /** The newest ones, oldest first. */
  readonly rejections: readonly RejectedRequest[];
  /** Absent where there were too many to keep. */
  readonly watches?: readonly WatchPeriod[] | undefined;
  /** The newest ones of each webhook, oldest first. Absent in the logs of older releases. */
  readonly webhookCalls?: readonly WebhookCalls[] | undefined;
}

/** Consecutive calls of one webhook that all failed, or all got a response. A denial is a response. */
export interface WebhookCalls {
  /** The resource of the object that registers the webhook: a webhook configuration, or a CRD. */
  readonly resource: string;
  /** That object's name. */
  readonly name: string;
  /** Empty for a conversion webhook. */
  readonly webhook: string;
  /** Why the last call failed, without what the webhook sent. Absent if the calls got a response. */
  readonly error?: string | undefined;
  /** Some of the resources whose requests the failed calls were for: `leases.coordination.k8s.io`. */
  readonly requested: readonly string[];
  readonly first: Moment;
  readonly last: Moment;
}

/** Equal requests that were rejected for one reason. `name` is empty for a collection, and where the server would have generated it. */
export interface RejectedRequest extends ObjectRef {
  readonly user: string;
  readonly userAgent: string;
  /** Of the pod that the user's token is bound to. */
  readonly podUid?: string | undefined;
  readonly verb: string;
  readonly subresource: string;
  /** `admission` includes quotas and validation. */
  readonly stage: 'authorization' | 'admission';
  /** Shortened, and without what might quote a Secret. */
  readonly message: string;
  /** The admission webhook that could not be called, if that is the reason. */
  readonly failedWebhook?: string | undefined;
  readonly count: number;
  readonly first: Moment;
  readonly last: Moment;
  /** When a restore began that discarded the state in which they were rejected. */
  readonly discarded?: Moment | undefined;
}

/** A time in which a custom resource was watched by a client that may be its controller. `namespace` is empty for all namespaces. */
export interface WatchPeriod extends Omit<ObjectRef, 'name'> {
  /** A client on the bus has listed it, and may consume the registry log since, which no API server sees. */
  readonly isPresumed: boolean;
  readonly first: Moment;
  /** Absent while a watch is open. */
  readonly last?: Moment | undefined;
}

/** The recorded past of a cluster. It may grow at its end and shrink at its beginning between two calls. Throws `HistoryError`. */
export interface History {
  span(): Promise<Span>;
  /** The newest revision that was committed at or before that time, among those up to `upTo`. */
  revisionAt(timeMs: Milliseconds, upTo?: number): Promise<number>;
  /** The objects that existed after that revision, in the order of their storage keys. */
  objectsAt(revision: number, selection?: Selection): Promise<ObjectVersion[]>;
  /** `undefined` where that revision changed no object or is not recorded. */
  changeAt(revision: number): Promise<Change | undefined>;
  changes(query: ChangeQuery): Promise<Change[]>;
  /** Advances, pauses, restores, faults and the like, in the order in which they began. They may be older than the span. */
  operations(): Promise<Operation[]>;
  /** The `details` that were reported for the operation with this id. */
  detailsOf(id: string): Promise<unknown>;
  /** Rejected requests, and watches of custom resources. Recordings of older releases have none. */
  requestLogs?(): Promise<RequestLog[]>;
}

/** The message is for users, and names the cause. */
export class HistoryError extends Error {
  override readonly name = 'HistoryError';
  constructor(
    /** `not-recorded`: outside the span, or no such object. `damaged`: a truncated or foreign file. `unavailable`: no recorder responds. */
    readonly reason: 'invalid' | 'not-recorded' | 'damaged' | 'unavailable',
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/** `deployments.apps default/web`. */
export function refText({ group, resource, namespace, name }: ObjectRef): string {
  return `${group === '' ? resource : `${resource}.${group}`} ${namespace === '' ? name : `${namespace}/${name}`}`;
}

export function refOf({ group, resource, namespace, name }: ObjectRef): ObjectRef {
  return { group, resource, namespace, name };
}
