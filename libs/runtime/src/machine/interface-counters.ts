/** What has gone through a network interface. */
export interface InterfaceCounters {
  readonly name: string;
  readonly receivedBytes: bigint;
  readonly receiveErrors: bigint;
  readonly sentBytes: bigint;
  readonly sendErrors: bigint;
  /** Absent where the source does not count them, as in CRI's stats. */
  readonly packets?: {
    readonly received: bigint;
    readonly receiveDrops: bigint;
    readonly sent: bigint;
    readonly sendDrops: bigint;
  };
}

/** Reads the text of a `/proc/…/net/dev`. Loopback is left out. */
export function interfaceCounters(text: string): InterfaceCounters[] {
  return text.split('\n').flatMap((line) => {
    const [name = '', numbers] = line.split(':');
    if (numbers === undefined || name.trim() === 'lo') return [];
    const counters = numbers.trim().split(/\s+/).map(BigInt);
    const [receivedBytes = 0n, received = 0n, receiveErrors = 0n, receiveDrops = 0n] = counters;
    const [sentBytes = 0n, sent = 0n, sendErrors = 0n, sendDrops = 0n] = counters.slice(8);
    const packets = { received, receiveDrops, sent, sendDrops };
    return [{ name: name.trim(), receivedBytes, receiveErrors, sentBytes, sendErrors, packets }];
  });
}
