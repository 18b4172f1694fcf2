import type { Timers } from '@orrery/runtime';

/** All at once, the page faults can stall a process for seconds, which is another fault. */
const sliceBytes = 2 ** 20;

/** Resolves with the memory when it is in use, or when `signal` has released it. */
export async function occupyMemory(megabytes: number, timers: Timers, signal: AbortSignal): Promise<Uint8Array> {
  const ballast = new Uint8Array(megabytes * 2 ** 20);
  // Detached, because the collector might not come for long.
  signal.addEventListener('abort', () => ballast.buffer.transfer?.(0));
  // The kernel gives no memory for pages that were never written.
  for (let at = 0; at < ballast.length && !signal.aborted; at += sliceBytes) {
    ballast.fill(1, at, at + sliceBytes);
    await new Promise<void>((resolve) => timers.soon(resolve));
  }
  return ballast;
}
