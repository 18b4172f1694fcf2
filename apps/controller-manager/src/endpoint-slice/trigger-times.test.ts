import { expect, it } from '@jest/globals';
import type { Pod, Service } from '@orrery/api/objects';
import { TriggerTimes } from './trigger-times.ts';

const at = (minute: number) => `2026-01-01T00:0${minute}:00Z`;
const service = { metadata: { name: 'web', uid: 'first', creationTimestamp: at(1) } } as Service;
const readySince = (...minutes: number[]) =>
  minutes.map(
    (minute, index) =>
      ({
        metadata: { name: `web-${index}` },
        status: { conditions: [{ type: 'Ready', lastTransitionTime: at(minute) }] },
      }) as Pod,
  );

it('reports the creation of a Service, then the earliest new readiness transition, and no time for a deletion', () => {
  const times = new TriggerTimes();
  expect(times.next(service, readySince(0, 0))).toBe(at(1));
  expect(times.next(service, readySince(0, 4, 3))).toBe(at(3));
  expect(times.next(service, readySince(0, 4))).toBeUndefined();
});
