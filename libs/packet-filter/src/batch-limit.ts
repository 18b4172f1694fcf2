import { PacketFilterError } from './packet-filter.ts';

/** Lines that must be applied in one transaction. */
export type Step = readonly string[];

/** The kernel's default buffer of 208 KiB holds this many of our longest rules. */
export const firstLinesMax = 256;
const linesMin = 16;

/**
 * How many lines a transaction may have. nftables takes a transaction as one netlink message, and a process in a user namespace cannot enlarge its
 * socket's buffer for that. There is no limit until the kernel has rejected a message.
 */
export class BatchLimit {
  linesMax = Number.POSITIVE_INFINITY;

  /** Runs `write`, and again with a lower limit while it fails for the size of a message. */
  async fit(write: () => Promise<void>): Promise<void> {
    try {
      await write();
    } catch (error) {
      const isTooLong = error instanceof PacketFilterError && /Message too (long|large)/.test(error.output);
      if (!isTooLong || this.linesMax <= linesMin) throw error;
      this.linesMax = Math.min(this.linesMax / 2, firstLinesMax);
      await this.fit(write);
    }
  }
}

/** Packs steps, in their order, into as few transactions as the limit allows. No step is split. */
export function batchesOf(steps: readonly Step[], linesMax: number): string[][] {
  const batches: string[][] = [];
  for (const step of steps) {
    if (step.length === 0) continue;
    const last = batches.at(-1);
    if (!last || last.length + step.length > linesMax) batches.push([...step]);
    else for (const line of step) last.push(line);
  }
  return batches;
}
