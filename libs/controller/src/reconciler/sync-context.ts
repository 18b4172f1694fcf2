import type { ApiObject, Draft, ObjectMeta, ResourceType } from '@orrery/api/objects';
import type { EventType, Lister } from '@orrery/client';
import type { Milliseconds } from '@orrery/runtime';
import type { Outcome } from './outcome.ts';
import type { ReconcileContext } from './reconciler.ts';

/** An owned object as it should be. Name and namespace are the owner's unless they are given. */
export type Desired<T extends ApiObject> = Omit<Draft<T>, 'metadata' | 'status'> & {
  /** Name and namespace default to the owner's. */
  metadata?: Partial<ObjectMeta>;
};

/** What `sync` and `finalize` get for one run. Its functions may be taken out of it. */
export interface SyncContext<T extends ApiObject = ApiObject> extends ReconcileContext {
  /** Makes an object of a type in `owns` exist as described, by server-side apply, and answers it. Fields that others have set stay. */
  apply<O extends ApiObject>(type: ResourceType<O>, desired: NoInfer<Desired<O>>): Promise<O>;
  /** The cache of a type in `for`, `owns` or `watches`. */
  cached<O extends ApiObject>(type: ResourceType<O>): Lister<O>;
  /** Sets fields of the status. It is written once, after the run, also one that throws, and only where it has changed. */
  setStatus(fields: T extends { status?: infer Status } ? Partial<Status> : never): void;
  /** Sets a condition of the status; `undefined` is `Unknown`. `reason` is one CamelCase word. */
  setCondition(type: string, holds: boolean | undefined, reason: string, message?: string): void;
  /** Records an event about the object, for `kubectl describe`. */
  event(type: EventType, reason: string, message: string): void;
  /** The time since 1970; in a test, the cluster's virtual time. */
  now(): Milliseconds;
}

/** Nothing counts as `done()`. */
// biome-ignore lint/suspicious/noConfusingVoidType: a method without a return statement has to fit
export type SyncResult = Outcome | void | Promise<Outcome | void>;

/** A reconciler that gets the object instead of its key, and leaves finalizer, owner references and status to the runtime. */
export interface SyncingReconciler<T extends ApiObject = ApiObject> {
  /** Makes the world as `object`, a copy, asks. Not called for an object that is being deleted. */
  sync(object: T, context: SyncContext<T>): SyncResult;
  /** Cleans up what garbage collection cannot; may run more than once. The object stays while this throws or returns `requeueAfter`. */
  finalize?(object: T, context: SyncContext<T>): SyncResult;
}
