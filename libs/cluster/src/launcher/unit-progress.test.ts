import { expect, it } from '@jest/globals';
import { RevisionHistory } from '@orrery/service';
import { withLag, withLeaderCheck } from './unit-progress.ts';

it('a consumer that stays behind storage for 20 s is unhealthy, whatever it reports', () => {
  let now = 0;
  const revisions = new RevisionHistory({ monotonic: () => now });
  const scheduler = { service: 'scheduler', instance: 'scheduler-1', state: 'running', processId: 4 } as const;
  const at = (revision: number) =>
    withLag([{ ...scheduler, healthy: true, message: '', version: '', revision }], revisions)[0];
  for (let second = 1; second <= 100; second++) {
    now = second * 1_000;
    revisions.record(second);
  }
  expect(at(80)).toMatchObject({ lag: 20, healthy: true });
  expect(at(79)).toMatchObject({ lag: 21, healthy: false, message: '21 revisions behind storage' });
});

it('a service whose instances all stand by is unhealthy', () => {
  const unit = {
    service: 'scheduler',
    instance: '',
    state: 'running',
    processId: 4,
    message: '',
    version: '',
  } as const;
  const health = (...leaders: (boolean | undefined)[]) =>
    withLeaderCheck(leaders.map((leader) => ({ ...unit, healthy: true, leader }))).map(({ healthy }) => healthy);
  expect(health(false, false)).toEqual([false, false]);
  expect(withLeaderCheck([{ ...unit, healthy: true, leader: false }])).toMatchObject([{ reason: 'Leaderless' }]);
  expect(health(false, true)).toEqual([true, true]);
  // An instance of an earlier release does not report its role.
  expect(health(false, undefined)).toEqual([true, true]);
});
