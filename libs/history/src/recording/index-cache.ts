import type { Segment } from './segment.ts';
import type { SegmentIndex } from './segment-index.ts';

/** At 8 bytes each. Segments of large objects have few records, so their number is no measure. */
const recordsMax = 4_000_000;

/** The indexes of sealed segments. When it is full, those that were read first are evicted. */
export class IndexCache {
  private readonly indexes = new Map<Segment, SegmentIndex>();
  private records = 0;

  get(segment: Segment): SegmentIndex | undefined {
    return this.indexes.get(segment);
  }

  add(segment: Segment, index: SegmentIndex): void {
    this.indexes.set(segment, index);
    this.records += index.tags.length;
    for (const [oldest, { tags }] of this.indexes) {
      if (this.records <= recordsMax || oldest === segment) return;
      this.indexes.delete(oldest);
      this.records -= tags.length;
    }
  }
}
