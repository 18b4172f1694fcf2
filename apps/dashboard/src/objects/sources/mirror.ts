import { ApiError, type ApiObject, isExpired, isForbidden, isMethodNotAllowed } from '@orrery/api/objects';
import { type ApiWatcher, listPages, retryAfterOf } from '@orrery/client';
import { backoffDelay, sleepOrStop, type Timers } from '@orrery/runtime';
import { ProblemError, problemOf } from '../problem.ts';
import type { Kind, Problem } from '../protocol.ts';

export type Lister = Pick<ApiWatcher, 'list' | 'watch'>;

export interface MirrorOptions<T> {
  readonly kind: Kind;
  readonly namespace: string;
  readonly fieldSelector?: string;
  /** What is kept of an object. */
  project(object: ApiObject): T;
  /** Replaces everything. The first page of the first list comes ahead, as not `complete`. */
  listed(items: readonly T[], complete: boolean): void;
  changed(item: T, deleted: boolean): void;
  /** Holds until the next `listed`. */
  failed(problem: Problem): void;
}

const firstPageSize = 500;
const pageSize = 2000;
const objectsMax = 200_000;
/** For kinds that cannot be watched, and users who may only list. */
const pollIntervalMs = 3000;
/** The API server authorizes a watch only when it begins, so this bounds how long a user keeps access that has been revoked. */
const watchAgeMaxMs = 5000;
const backoff = { initialMs: 250, maxMs: 5000 };

/** Lists and watches until `signal` aborts. */
export async function mirror<T>(api: Lister, timers: Timers, options: MirrorOptions<T>, signal: AbortSignal) {
  let failures = 0;
  for (let isFirst = true; !signal.aborted; isFirst = false) {
    try {
      const resourceVersion = await list(api, options, isFirst, signal);
      failures = 0;
      await watch(api, timers, options, resourceVersion, signal);
      await sleepOrStop(timers, pollIntervalMs, signal);
    } catch (error) {
      if (signal.aborted) return;
      if (!isExpired(error)) options.failed(problemOf(error));
      await sleepOrStop(timers, Math.max(backoffDelay(backoff, failures++), retryAfterOf(error)), signal);
    }
  }
}

async function list<T>(api: Lister, options: MirrorOptions<T>, isFirst: boolean, signal: AbortSignal) {
  const { kind, namespace, fieldSelector } = options;
  const items: T[] = [];
  let resourceVersion = '';
  const read = (from?: string) =>
    api.list<ApiObject>(kind, { namespace, fieldSelector, limit: from ? pageSize : firstPageSize, continue: from });
  for await (const { page, from } of listPages(read)) {
    signal.throwIfAborted();
    for (const object of page.items) items.push(options.project(object));
    if (items.length > objectsMax) {
      const message = `There are more than ${objectsMax} ${kind.resource}. Choose a namespace.`;
      throw new ProblemError({ reason: 'invalid', message });
    }
    if (isFirst && from === undefined && page.metadata.continue) options.listed(items, false);
    resourceVersion = page.metadata.resourceVersion;
  }
  options.listed(items, true);
  return resourceVersion;
}

/** Returns where watching is not possible. */
async function watch<T>(api: Lister, timers: Timers, options: MirrorOptions<T>, from: string, signal: AbortSignal) {
  const { kind, namespace, fieldSelector } = options;
  let resourceVersion = from;
  try {
    while (kind.verbs.includes('watch') && !signal.aborted) {
      const aged = new AbortController();
      const query = { namespace, fieldSelector, resourceVersion, signal: AbortSignal.any([signal, aged.signal]) };
      const events = await api.watch<ApiObject>(kind, query);
      const timer = timers.after(watchAgeMaxMs, () => aged.abort());
      try {
        for await (const event of events) {
          if (event.type === 'ERROR') throw new ApiError(event.object);
          resourceVersion = event.object.metadata.resourceVersion;
          if (event.type !== 'BOOKMARK') options.changed(options.project(event.object), event.type === 'DELETED');
        }
      } catch (error) {
        if (!aged.signal.aborted) throw error;
      } finally {
        timer.cancel();
      }
      if (!aged.signal.aborted) await sleepOrStop(timers, backoff.initialMs, signal);
    }
  } catch (error) {
    if (!isForbidden(error) && !isMethodNotAllowed(error)) throw error;
  }
}
