/** Two kinds of files that nats-server trusts although they have no checksum. Only contradictions show their damage. */
import { type BlockRecord, timeOf } from './message-block.ts';

const magic = 22;
const positionVersion = 2;

export interface ConsumerPosition {
  /** It has acknowledged all events up to this sequence. */
  readonly floor: number;
  /** The highest sequence that it has been given. */
  readonly delivered: number;
  /** Counts redeliveries too. */
  readonly deliveries: number;
}

/** From a consumer's `o.dat`; `undefined` where that contradicts itself. */
export function consumerPositionIn(data: Buffer): ConsumerPosition | undefined {
  if (data.length === 0) return { floor: 0, delivered: 0, deliveries: 0 };
  const numbers = varintsIn(data.subarray(2)).map(({ value }) => Number(value));
  const [, floor = 0, deliveries = 0, delivered = 0, pendingCount = 0, ...rest] = numbers;
  // A base time, and for each unacknowledged event its distance from the floor, its delivery and its time.
  const pendingEnd = pendingCount > 0 ? 1 + 3 * pendingCount : 0;
  const pending = rest.slice(0, pendingEnd).filter((_, index) => index % 3 === 1);
  const isWhole = data[0] === magic && rest.length === pendingEnd + 1 + 2 * (rest[pendingEnd] ?? Number.NaN);
  const isAccountedFor =
    pendingCount === 0
      ? floor === delivered || deliveries === 0
      : pending.every((distance) => floor + distance <= delivered) && new Set(pending).size === pendingCount;
  return isWhole && isAccountedFor ? { floor, delivered, deliveries } : undefined;
}

/** An `o.dat` of a consumer that has acknowledged all that it was given. */
export function encodeConsumerPosition({ floor, deliveries }: Omit<ConsumerPosition, 'delivered'>): Buffer {
  const [pendingCount, redeliveredCount] = [0, 0];
  const numbers = [deliveries, floor, deliveries, floor, pendingCount, redeliveredCount];
  return Buffer.from([magic, positionVersion, ...numbers.flatMap(varintOf)]);
}

/** It has advanced by more sequences than it has had deliveries. */
export function hasJumped(now: ConsumerPosition, before: ConsumerPosition | undefined): boolean {
  if (before === undefined) return false;
  return now.delivered - before.delivered > Math.max(0, now.deliveries - before.deliveries);
}

/** Of an `N.idx` of nats-server 2.9, which is used only if it has the block's last checksum. */
export function contradictsBlock(index: Buffer, records: readonly BlockRecord[]): boolean {
  const fields = varintsIn(index.subarray(2, 80)).slice(0, 7);
  const [count = 0n, , first = 0n, firstTime = 0n, last = 0n, lastTime = 0n, deleted = 0n] = fields.map(
    ({ value }) => value,
  );
  const lastChecksum = records.at(-1)?.bytes.subarray(-8);
  const checksumAt = 2 + (fields[6]?.end ?? 0);
  if (!lastChecksum?.equals(index.subarray(checksumAt, checksumAt + 8)) || count === 0n) return false;
  // The times are signed, so their lowest bit is the sign.
  const has = (sequence: bigint, time: bigint) =>
    records.some((one) => one.sequence === Number(sequence) && (one.isDeletion || timeOf(one.bytes) === time >> 1n));
  return !has(first, firstTime) || !has(last, lastTime) || count + deleted < last - first + 1n;
}

function varintOf(value: number): number[] {
  return value < 0x80 ? [value] : [0x80 + (value % 0x80), ...varintOf(Math.floor(value / 0x80))];
}

function varintsIn(data: Buffer): { value: bigint; end: number }[] {
  const found = [];
  let [value, shift] = [0n, 0n];
  for (const [index, byte] of data.entries()) {
    value |= BigInt(byte & 0x7f) << shift;
    shift += 7n;
    if (byte >= 0x80) continue;
    found.push({ value, end: index + 1 });
    [value, shift] = [0n, 0n];
  }
  return found;
}
