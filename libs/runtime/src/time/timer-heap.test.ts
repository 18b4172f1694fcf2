import { expect, it } from '@jest/globals';
import { type HeapEntry, TimerHeap } from './timer-heap.ts';

it('timers fire in order after thousands of cancelled ones were swept', () => {
  const heap = new TimerHeap();
  const kept: HeapEntry[] = [];
  for (let order = 0; order < 5_000; order++) {
    const entry: HeapEntry = { at: (order * 7_919) % 1_000, order, fire: () => {} };
    heap.push(entry);
    if (order % 7 === 0) kept.push(entry);
    else entry.fire = undefined;
  }
  expect(Array.from(kept, () => heap.pop())).toEqual(kept.toSorted((a, b) => a.at - b.at || a.order - b.order));
  expect(heap.pop()).toBeUndefined();
});
