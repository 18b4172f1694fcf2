import { expect, it } from '@jest/globals';
import { TrafficRates } from './traffic-rates.ts';

it('gives the rates of the last ten seconds by receiver, without status requests', () => {
  const rates = new TrafficRates();
  for (let second = 0; second <= 30; second += 1) {
    const counts = {
      'api.me': 3 * second,
      'raft.storage-2': 20 * second,
      kv: Math.min(second, 20),
      'status.a.b': second,
    };
    const sent = Object.entries(counts).map(([subject, count]) => ({ subject, count }));
    rates.add(second * 1000, { sent, appended: 0, consumed: Math.max(0, second - 25) });
  }
  expect(rates.flowsOf('me')).toEqual([
    { from: 'me', to: 'api', kind: 'request', perSecond: 3 },
    { from: 'me', to: 'instance/storage-2', kind: 'raft', perSecond: 20 },
    { from: 'storage', to: 'me', kind: 'log', perSecond: 0.5 },
  ]);
});
