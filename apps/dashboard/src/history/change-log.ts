import { type Change, type History, isRoutine, isUserRequest, refText } from '@orrery/history';
import { isSystemVersion } from '../system/system-objects.ts';
import { type Write, writeOfChange } from './writes.ts';

export interface ChangeFilter {
  /** Also Leases and Events. */
  readonly all: boolean;
  /** Also what the cluster does to its own objects. A search finds that regardless. */
  readonly system?: boolean | undefined;
  /** Only the requests of users and their tools, without the writes of controllers and kubelets. */
  readonly byUsers?: boolean | undefined;
  /** Words that must all occur in the object's resource, namespace or name, or in its writer. */
  readonly search: string;
}

export interface ChangePage {
  /** Newest first. */
  readonly writes: readonly Write[];
  /** Where the next page begins; absent at the beginning of the recording. */
  readonly older?: number | undefined;
}

interface Scan {
  readonly changes: Change[];
  /** The last revision that was read, unless there are no more. */
  readonly stoppedAt?: number;
}

const pageSize = 50;
const batchSize = 250;
/** A filter that matches nothing must not read the whole recording. */
const scannedMax = 5000;
/** Hours of heartbeats may follow a user's last change, so the search for that one goes further. */
const scannedForUsersMax = 50_000;

/** The newest writes that match a filter. */
export class ChangeLog {
  private page: ChangePage = { writes: [] };
  private readUpTo = 0;

  constructor(
    private readonly history: History,
    private readonly filter: ChangeFilter,
  ) {}

  /** Reads only what is newer than at the last call. */
  async upTo(revision: number, signal: AbortSignal): Promise<ChangePage> {
    if (revision <= this.readUpTo) return this.page;
    const { history, filter } = this;
    const range = { after: this.readUpTo, upTo: revision, newestFirst: true };
    const { changes, stoppedAt } = await scan(history, range, filter, pageSize, signal);
    const newer: Write[] = [];
    for (const change of changes) if (!signal.aborted) newer.push(await writeOfChange(history, change));
    const all = stoppedAt === undefined ? [...newer, ...this.page.writes] : newer;
    const oldestShown = all.length > pageSize ? all[pageSize - 1]?.revision : stoppedAt;
    this.page = { writes: all.slice(0, pageSize), older: oldestShown ? oldestShown - 1 : this.page.older };
    this.readUpTo = revision;
    return this.page;
  }
}

/** The revision `steps` changes after `from`, or before it, not counting Leases and Events. `undefined` where there is none. */
export async function stepFrom(history: History, from: number, steps: number): Promise<number | undefined> {
  const range = steps > 0 ? { after: from } : { upTo: from - 1, newestFirst: true };
  const { changes, stoppedAt } = await scan(history, range, { all: false, system: true, search: '' }, Math.abs(steps));
  return changes.at(-1)?.revision ?? stoppedAt;
}

async function scan(
  history: History,
  range: { readonly after?: number; readonly upTo?: number; readonly newestFirst?: boolean },
  filter: ChangeFilter,
  limit: number,
  signal?: AbortSignal,
): Promise<Scan> {
  const changes: Change[] = [];
  for (let rest = range, scanned = batchSize; ; scanned += batchSize) {
    const batch = await history.changes({ ...rest, limit: batchSize });
    for (const change of batch) {
      if (matches(change, filter)) changes.push(change);
      if (changes.length >= limit) return { changes, stoppedAt: change.revision };
    }
    const last = batch[batchSize - 1]?.revision;
    if (last === undefined) return { changes };
    const budget = filter.byUsers && changes.length === 0 ? scannedForUsersMax : scannedMax;
    if (scanned >= budget || signal?.aborted) return { changes, stoppedAt: last };
    rest = { ...rest, ...(range.newestFirst ? { upTo: last - 1 } : { after: last }) };
  }
}

function matches(change: Change, { all, system, byUsers, search }: ChangeFilter): boolean {
  if (byUsers && !isUserRequest(change.cause)) return false;
  if (!all && isRoutine(change)) return false;
  if (!system && search === '' && !isUserRequest(change.cause) && isSystemVersion(change)) return false;
  const { user, controller, userAgent } = change.cause ?? {};
  const haystack = [refText(change), user, controller, userAgent].join(' ').toLowerCase();
  return search
    .toLowerCase()
    .split(/\s+/)
    .every((word) => haystack.includes(word));
}
