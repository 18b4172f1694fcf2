import { expect, it } from '@jest/globals';
import { ClusterChoice } from './cluster-choice.ts';

const ready = (clusterId?: string) => ({ isAlive: true, isReady: true, clusterId });
const unready = (clusterId?: string) => ({ ...ready(clusterId), isReady: false });
const dead = { isAlive: false, isReady: false, clusterId: undefined };

it.each([
  ['its own cluster, though the other has more servers', 'a', [ready('b'), ready('b'), ready('a')], 60_000, 'a'],
  ['its own cluster during an election', 'a', [ready('b'), unready('a'), unready('a')], 5_000, 'a'],
  ['its own cluster while a server has yet to say its own', 'a', [ready('b'), unready()], 5_000, 'a'],
  ['the other when its own has no server left', 'a', [ready('b'), dead, dead], 0, 'b'],
  ['the other when its own stays without a quorum', 'a', [ready('b'), unready('a'), dead], 20_000, 'b'],
  ['the larger one, if it knows no own', undefined, [ready(''), ready('a'), ready('a')], 0, 'a'],
])('a worker uses %s', (_, home, servers, elapsed, expected) => {
  const choice = new ClusterChoice();
  choice.home = home;
  choice.update(servers, elapsed);
  expect(['', 'a', 'b'].filter((id) => !choice.excludes(ready(id)))).toEqual([expected]);
});

it('a worker stays with one of two other clusters, and returns to its own', () => {
  const choice = new ClusterChoice();
  choice.home = 'a';
  const after = (...servers: ReturnType<typeof ready>[]) => {
    choice.update(servers, 1_000);
    return choice.chosen;
  };
  expect([after(ready('c')), after(ready('b'), ready('c')), after(ready('c'), ready('a'))]).toEqual(['c', 'c', 'a']);
});
