import type { ApiObject, ObjectKey, ResourceType } from '@orrery/api/objects';
import { type ApiClient, type Informers, selectionOf, type WriteCause } from '@orrery/client';
import type { Logger, Milliseconds } from '@orrery/runtime';
import { checkOptionNames, checkResourceType, DeclarationError } from './declaration-error.ts';
import type { Outcome } from './outcome.ts';
import type { Right } from './right.ts';
import type { SyncingReconciler } from './sync-context.ts';

/** What a reconciler gets for one run. */
export interface ReconcileContext {
  /** Aborts when the service stops or leadership is lost. After each `await`, write no more once it has. */
  readonly signal: AbortSignal;
  /**
   * The API, remembering what is written through it: the same key is not reconciled again before the caches of the types that the reconciler
   * declares (`for`, `owns`, `watches`) have seen those writes. Write through this one.
   */
  readonly api: ApiClient;
  /** Adds the `reconcileID` to each line. */
  readonly logger: Logger;
  /** Why this run happens. `api` declares it with each write; another client does after `withCause`. */
  readonly cause?: WriteCause;
}

/**
 * Brings the world one safe step closer to what one object asks for. It gets a key, never an event: the object may be gone, or have changed
 * many times. It may be killed after any write and is then run again; a run on an unchanged world writes nothing.
 */
export interface ReconcilerInstance {
  /**
   * Throwing repeats the run after a delay that doubles with each failure of the key, from 5 ms on; a `TerminalError` does not. No failure of one key
   * stops the others.
   */
  reconcile(key: ObjectKey, context: ReconcileContext): Promise<Outcome>;
  /**
   * Called after the caches are filled and before the first run: for sources of work that are no informer. Ends all it started when
   * `signal` aborts. If it throws in an operator that has started before, its signal aborts and it is called again, with backoff.
   */
  start?(enqueue: (key: ObjectKey) => void, signal: AbortSignal): void | Promise<void>;
}

/** Changes of another resource that concern objects of ours. */
export interface Watch {
  /** The watched resource. */
  readonly type: ResourceType<ApiObject>;
  /** Keys to look at because of `object`; called with the state before and after each change. Reads caches only. */
  readonly keys: (object: ApiObject, informers: Informers) => readonly ObjectKey[];
}

/** What `@Reconciler` takes. */
export interface ReconcilerOptions<T extends ApiObject> {
  /** The resource whose objects are reconciled. Left out by a reconciler whose keys all come from `start`. */
  readonly for?: ResourceType<T>;
  /** Whether a change of an object of `for` starts a run; called with the state before and after it. Reads caches only. Default: always. */
  predicate?(object: T, informers: Informers): boolean;
  /** Resources whose objects are controlled by ours; their changes lead to the owner. */
  readonly owns?: readonly ResourceType<ApiObject>[];
  /** Other objects whose changes start a reconcile, made with `watch`. */
  readonly watches?: readonly Watch[];
  /** For logs, `--controllers`, the field manager and the finalizer. Required with `finalize`, unless `finalizer` is set. Default: the class name in kebab case without `Reconciler`. */
  readonly name?: string;
  /** Earlier values of `name` or `finalizer`. `sync` takes over their finalizers, fields and children; without `finalize`, the finalizers are removed. */
  readonly formerNames?: readonly string[];
  /** Keys worked on at once. Default 16. */
  readonly concurrency?: number;
  /** Longest pause between attempts at a key that fails. Default 1,000,000. */
  readonly retryDelayMax?: Milliseconds;
  /** A run that takes longer fails: its signal aborts and its `api` refuses. Default: no limit. */
  readonly timeout?: Milliseconds;
  /** What it asks of the API beyond what `for`, `owns` and `watches` imply; for the operator's manifests. */
  readonly rights?: readonly Right[];
  /** After a `sync` that returns, deletes the objects that earlier runs have applied and this one has not. `when-done` spares them while it waits with `requeueAfter`, but not for a periodic requeue. Default false. */
  readonly prune?: boolean | 'when-done';
  /** Lets `apply` take an existing object that has no controller: `orphans` if this reconciler has applied it before, or `any`. Default: none. */
  readonly adopt?: 'orphans' | 'any';
  /** Limits how long the next run of a key waits for the caches to show this run's writes. Default: no limit. */
  readonly cacheTimeout?: Milliseconds;
  /** Holds objects until `finalize` is done. Default `<group>/<name>`. */
  readonly finalizer?: string;
}

const optionNames = [
  'for',
  'predicate',
  'owns',
  'watches',
  'name',
  'formerNames',
  'concurrency',
  'retryDelayMax',
  'timeout',
  'rights',
  'prune',
  'adopt',
  'cacheTimeout',
  'finalizer',
] satisfies (keyof ReconcilerOptions<ApiObject>)[];

/** The options of a reconciler class with their defaults filled in. */
export interface ReconcilerSettings extends ReconcilerOptions<ApiObject> {
  readonly name: string;
  readonly owns: readonly ResourceType<ApiObject>[];
  readonly watches: readonly Watch[];
  readonly concurrency: number;
  readonly retryDelayMax: Milliseconds;
}

/** A reconciler of either style: it has `reconcile` for keys, or `sync` for objects. */
export type AnyReconciler = ReconcilerInstance | { sync(object: never, context: never): unknown };

type ReconcilerClass<T extends ApiObject> = new (...args: never[]) => ReconcilerInstance | SyncingReconciler<T>;

const settingsByClass = new WeakMap<object, ReconcilerSettings>();
/** The classes whose finalizer would follow from the class name. */
const nameless = new WeakSet<object>();

/** Makes a class a reconciler that `ControllerRuntime.register` accepts. */
export function Reconciler<T extends ApiObject>(options: ReconcilerOptions<T>): (target: ReconcilerClass<T>) => void {
  return (target) => {
    const subject = `@Reconciler of ${target.name}`;
    checkOptionNames(subject, options, optionNames);
    for (const type of followedTypes(options)) checkResourceType(subject, type);
    checkValues(subject, options);
    if (options.name === undefined && options.finalizer === undefined) nameless.add(target);
    else nameless.delete(target);
    settingsByClass.set(target, {
      ...options,
      for: options.for as ResourceType<ApiObject>,
      owns: options.owns ?? [],
      watches: options.watches ?? [],
      name: options.name ?? kebabCase(target.name.replace(/Reconciler$/, '')),
      concurrency: options.concurrency ?? 16,
      retryDelayMax: options.retryDelayMax ?? 1_000_000,
    });
  };
}

function checkValues(subject: string, options: ReconcilerOptions<ApiObject>): void {
  const { for: own, formerNames = [], adopt = 'orphans', cacheTimeout = 0 } = options;
  const problem =
    (own && selectionOf(own)?.metadataOnly && 'needs the whole objects of "for", without metadataOnly') ||
    (!(Array.isArray(formerNames) && formerNames.every((name) => name && typeof name === 'string')) &&
      'takes a list of names as "formerNames"') ||
    (!['orphans', 'any'].includes(adopt) && `takes 'orphans' or 'any' as "adopt"`) ||
    (!(typeof cacheTimeout === 'number' && cacheTimeout >= 0) && 'takes milliseconds as "cacheTimeout"');
  if (problem) throw new DeclarationError(`${subject} ${problem}`);
}

/** A class without `@Reconciler` was registered. */
export class NotAReconcilerError extends Error {
  override readonly name = 'NotAReconcilerError';
  constructor(
    /** The class that lacks the decorator. */
    readonly className: string,
  ) {
    super(`${className} has no @Reconciler() decorator`);
  }
}

/** What the decorator of an instance's class says. */
export function settingsOf(reconciler: AnyReconciler): ReconcilerSettings {
  const settings = settingsByClass.get(reconciler.constructor);
  if (settings === undefined) throw new NotAReconcilerError(reconciler.constructor.name);
  // Not checked by the decorator, which cannot see a `finalize` that is a field of the instance.
  if (nameless.has(reconciler.constructor) && 'finalize' in reconciler && !('reconcile' in reconciler)) {
    throw new DeclarationError(
      `@Reconciler of ${reconciler.constructor.name} needs a "name", because its finalizer is stored in objects and must survive a renaming of the class. Add name: '${settings.name}', which keeps existing finalizers working`,
    );
  }
  return settings;
}

/** The resources whose changes lead to runs. */
export function followedTypes({
  for: own,
  owns = [],
  watches = [],
}: ReconcilerOptions<ApiObject>): ResourceType<ApiObject>[] {
  return [...(own === undefined ? [] : [own]), ...owns, ...watches.map(({ type }) => type)];
}

/** A typed entry of `watches`. */
export function watch<T extends ApiObject>(
  type: ResourceType<T>,
  keys: (object: T, informers: Informers) => readonly ObjectKey[],
): Watch {
  return { type: type as ResourceType<ApiObject>, keys: keys as Watch['keys'] };
}

/** `WebsiteDefaults` becomes `website-defaults`. */
export function kebabCase(name: string): string {
  return name.replace(/(?<=[a-z0-9])(?=[A-Z])/g, '-').toLowerCase();
}
