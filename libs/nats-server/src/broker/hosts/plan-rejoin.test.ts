import { describe, expect, it } from '@jest/globals';
import { planRejoin } from './plan-rejoin.ts';

describe('a server with damaged Raft logs among those of other hosts', () => {
  const streams = { orders: { last: 20 } };
  const own = { name: 'nats-2', isServing: false, isIntact: true, isForgetful: true, streams };
  const healthy = { name: 'nats-3', isServing: true, isIntact: true, isForgetful: false, streams };
  const leaderless = { ...healthy, isServing: false };
  const behind = { ...leaderless, streams: { orders: { last: 19 } } };
  const [early, late] = [0, 20_000];

  it.each([
    ['starts empty beside healthy copies', [healthy, healthy], early, 'discard'],
    ['waits for a copy that is damaged', [healthy, { ...healthy, isIntact: false }], early, 'wait'],
    ['waits for a server that lacks the stream', [healthy, { ...healthy, streams: {} }], early, 'wait'],
    [
      'lets an earlier such server go first',
      [healthy, { ...healthy, name: 'nats-1', isForgetful: true }],
      early,
      'wait',
    ],
    ['goes before a later one', [healthy, { ...healthy, isForgetful: true }], early, 'discard'],
    ['starts empty beside the only other server', [leaderless], early, 'discard'],
    ['keeps its data where the others elect no leader without it', [leaderless, behind], late, 'keep'],
    ['keeps it beside a current server while the third is off', [leaderless, undefined], late, 'keep'],
    ['stays down beside a lagging server while the third is off', [behind, undefined], late, 'wait'],
    ['stays down while all others are off', [undefined, undefined], late, 'wait'],
  ])('%s', (_, peers, waitedMs, expected) => {
    expect(planRejoin(own, peers, waitedMs)).toBe(expected);
  });
});
