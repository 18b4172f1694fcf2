import { describe, expect, it } from '@jest/globals';
import { interfaceCounters } from './interface-counters.ts';

describe('interfaceCounters', () => {
  it('reads what Linux says of each interface but loopback', () => {
    const text = `Inter-|   Receive                                                |  Transmit
 face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed
    lo:     700       7    0    0    0     0          0         0      700       7    0    0    0     0       0          0
  eth0: 1500000    1200    3    1    0     0          0         9 18446744073709551615 800    4    2    0     0       0          0
`;
    expect(interfaceCounters(text)).toEqual([
      {
        name: 'eth0',
        receivedBytes: 1_500_000n,
        receiveErrors: 3n,
        sentBytes: 18_446_744_073_709_551_615n,
        sendErrors: 4n,
        packets: { received: 1200n, receiveDrops: 1n, sent: 800n, sendDrops: 2n },
      },
    ]);
    expect(interfaceCounters('')).toEqual([]);
  });
});
