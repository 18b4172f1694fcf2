/** HighwayHash with a 64-bit result (https://arxiv.org/abs/1612.06257), with which nats-server checksums its files. */
import { hash } from 'node:crypto';

const packetBytes = 32;
const initialMul0 = [0xdbe6d5d5fe4cce2fn, 0xa4093822299f31d0n, 0x13198a2e03707344n, 0x243f6a8885a308d3n];
const initialMul1 = [0x3bd39e10cb0ef593n, 0xc0acf169b5f18a8cn, 0xbe5466cf34e90c6cn, 0x452821e638d01377n];
/** Where each byte of two lanes comes from in a zipper merge. */
const zipper = Uint8Array.of(3, 12, 2, 5, 14, 1, 15, 0, 11, 4, 10, 13, 9, 6, 8, 7);

/** The state's vectors, each of four 64-bit lanes, by their first lane. */
const [v0, v1, mul0, mul1, packet] = [0, 4, 8, 12, 16];
const lanes = new BigUint64Array(20);
const halves = new Uint32Array(lanes.buffer);
const bytes = new Uint8Array(lanes.buffer);

export type Checksum = (data: Uint8Array) => bigint;

/** As nats-server keys it: with the SHA-256 of a name. */
export function checksumFor(name: string): Checksum {
  const key = hash('sha256', name, 'buffer');
  const initial = new BigUint64Array(16);
  for (let lane = 0; lane < 4; lane++) {
    const [word, first = 0n, second = 0n] = [key.readBigUInt64LE(8 * lane), initialMul0[lane], initialMul1[lane]];
    initial[v0 + lane] = first ^ word;
    initial[v1 + lane] = second ^ swapHalves(word);
    initial[mul0 + lane] = first;
    initial[mul1 + lane] = second;
  }
  return (data) => {
    lanes.set(initial);
    const whole = data.length - (data.length % packetBytes);
    for (let at = 0; at < whole; at += packetBytes) {
      for (let index = 0; index < packetBytes; index++) bytes[8 * packet + index] = data[at + index] as number;
      update();
    }
    if (whole < data.length) updateWithRemainder(data.subarray(whole));
    return finalize();
  };
}

function update(): void {
  for (let lane = 0; lane < 4; lane++) {
    add(v1 + lane, mul0 + lane);
    add(v1 + lane, packet + lane);
    mixProduct(mul0 + lane, v1 + lane, v0 + lane);
    add(v0 + lane, mul1 + lane);
    mixProduct(mul1 + lane, v0 + lane, v1 + lane);
  }
  addZipped(v0, v1);
  addZipped(v1, v0);
}

function updateWithRemainder(rest: Uint8Array): void {
  const size = rest.length;
  for (let lane = v0; lane < v0 + 4; lane++) lanes[lane] = laneAt(lane) + (BigInt(size) << 32n) + BigInt(size);
  for (let half = 2 * v1; half < 2 * v1 + 8; half++) {
    const value = halves[half] as number;
    halves[half] = (value << size) | (value >>> (32 - size));
  }
  const padded = bytes.subarray(8 * packet).fill(0);
  const [odd, aligned] = [size % 4, size - (size % 4)];
  padded.set(rest.subarray(0, aligned));
  if (size >= 16) padded.set(rest.subarray(size - 4), 28);
  else if (odd > 0)
    padded.set(
      [aligned, aligned + (odd >> 1), size - 1].map((index) => rest[index] as number),
      16,
    );
  update();
}

function finalize(): bigint {
  for (let round = 0; round < 4; round++) {
    for (let lane = 0; lane < 4; lane++) lanes[packet + lane] = swapHalves(laneAt(v0 + ((lane + 2) % 4)));
    update();
  }
  return BigInt.asUintN(64, laneAt(v0) + laneAt(v1) + laneAt(mul0) + laneAt(mul1));
}

function add(target: number, source: number): void {
  lanes[target] = laneAt(target) + laneAt(source);
}

/** With the low half of one lane times the high half of another. */
function mixProduct(target: number, low: number, high: number): void {
  lanes[target] = laneAt(target) ^ (BigInt(halves[2 * low] as number) * BigInt(halves[2 * high + 1] as number));
}

/** The packet has been used by then, and takes the permuted bytes. */
function addZipped(target: number, source: number): void {
  for (let index = 0; index < 16; index++) {
    const from = 8 * source + (zipper[index] as number);
    bytes[8 * packet + index] = bytes[from] as number;
    bytes[8 * packet + index + 16] = bytes[from + 16] as number;
  }
  for (let lane = 0; lane < 4; lane++) add(target + lane, packet + lane);
}

function laneAt(index: number): bigint {
  return lanes[index] as bigint;
}

function swapHalves(word: bigint): bigint {
  return BigInt.asUintN(64, word << 32n) | (word >> 32n);
}
