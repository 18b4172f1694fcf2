import { type Milliseconds, Turns } from '@orrery/runtime';
import { changeOf, changesObject, type Event, keyOf, versionOf } from '../events.ts';
import {
  type Change,
  type ChangeQuery,
  type History,
  HistoryError,
  type ObjectVersion,
  type RequestLog,
  type Selection,
  type Span,
} from '../history.ts';
import { checkedRevision } from '../moment.ts';
import type { Operation } from '../operation.ts';
import type { OperationSource } from '../operations/operation-files.ts';
import { spanOf } from '../spans.ts';
import { BlockCache } from './block-cache.ts';
import { IndexCache } from './index-cache.ts';
import { isCount, type Segment } from './segment.ts';
import { SegmentReader } from './segment-reader.ts';

/** The queries of `History`, over segments. */
export class SegmentHistory implements History {
  private readonly turns = new Turns();
  private readonly indexCache = new IndexCache();
  protected readonly blockCache = new BlockCache();

  /** Oldest first. They change only inside `exclusively`, except that the last one may gain pending records. */
  constructor(
    protected readonly segments: Segment[],
    private readonly operationSource: OperationSource,
    private readonly requestSource: { list(): Promise<RequestLog[]> },
  ) {}

  async span(): Promise<Span> {
    return spanOf(this.segments);
  }

  operations(): Promise<Operation[]> {
    return this.operationSource.list();
  }

  detailsOf(id: string): Promise<unknown> {
    return this.operationSource.detailsOf(id);
  }

  requestLogs(): Promise<RequestLog[]> {
    return this.requestSource.list();
  }

  revisionAt(timeMs: Milliseconds, upTo = Number.POSITIVE_INFINITY): Promise<number> {
    return this.exclusively(async () => {
      const { first } = spanOf(this.segments);
      // A restore sets the clock back, so a segment can have changes that are older than its checkpoint.
      for (const segment of this.segments.filter((one) => one.first.revision <= upTo).reverse()) {
        const revision = await this.read(segment, (reader) => reader.revisionAt(timeMs, upTo));
        if (revision !== undefined) return revision;
      }
      throw new HistoryError(
        'not-recorded',
        `that time is before the recording, which begins at revision ${first.revision}`,
      );
    });
  }

  objectsAt(revision: number, selection: Selection = {}): Promise<ObjectVersion[]> {
    return this.exclusively(async () => {
      if (!isCount(revision)) throw new HistoryError('invalid', `${revision} is not a revision`);
      checkedRevision(spanOf(this.segments), revision);
      const segment = this.segments.findLast(({ first }) => first.revision <= revision) as Segment;
      const found: { key: string; version: ObjectVersion }[] = [];
      await this.read(segment, async (reader) => {
        for await (const events of reader.objectsAt(revision, selection)) {
          for (const event of events) found.push({ key: keyOf(event), version: versionOf(event) });
        }
      });
      return found.sort((a, b) => (a.key < b.key ? -1 : 1)).map(({ version }) => version);
    });
  }

  async changeAt(revision: number): Promise<Change | undefined> {
    const event = await this.eventAt(revision);
    return event && changesObject(event) ? changeOf(event) : undefined;
  }

  /** Also of a revision that changed no object. */
  eventAt(revision: number): Promise<Event | undefined> {
    return this.exclusively(async () => {
      const segment = this.segments.find(({ first, last }) => first.revision < revision && revision <= last.revision);
      return segment && isCount(revision) ? this.read(segment, (reader) => reader.eventAt(revision)) : undefined;
    });
  }

  changes(query: ChangeQuery): Promise<Change[]> {
    const { after = 0, upTo = Number.POSITIVE_INFINITY, limit, newestFirst = false } = query;
    return this.exclusively(async () => {
      if (!(limit >= 0) || ![after, upTo, limit].every((number) => number === Math.floor(number))) {
        throw new HistoryError('invalid', 'after, upTo and limit must be integers, and limit must not be negative');
      }
      const segments = this.segments.filter(({ first, last }) => last.revision > after && first.revision < upTo);
      const found: Change[] = [];
      for (const segment of newestFirst ? segments.reverse() : segments) {
        if (found.length >= limit) break;
        await this.read(segment, async (reader) => {
          for await (const events of reader.changes(after, upTo, query, newestFirst)) {
            for (const event of events) found.push(changeOf(event));
            if (found.length >= limit) break;
          }
        });
      }
      return found.slice(0, limit);
    });
  }

  protected exclusively<T>(work: () => Promise<T>): Promise<T> {
    return this.turns.take('', work);
  }

  private async read<T>(segment: Segment, query: (reader: SegmentReader) => Promise<T>): Promise<T> {
    const reader = new SegmentReader(segment, this.indexCache, this.blockCache);
    try {
      return await query(reader);
    } finally {
      await reader.close();
    }
  }
}
