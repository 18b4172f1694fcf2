import { SeededRandom } from '@orrery/runtime';
import { shuffled } from '../faults/shuffled.ts';

/** `disk-full` is the injected fault, and `no-space` a file system that is really full. */
const kinds = ['kill', 'pause', 'cut', 'disk-full', 'no-space'] as const;
/** Shorter and longer than an election. */
const durationsMs = [2_000, 5_000, 10_000];

export interface EventFault {
  readonly kind: (typeof kinds)[number];
  readonly servers: readonly string[];
  readonly durationMs: number;
  /** The next fault follows after so long, into the repair. Otherwise it waits until events are stored again. */
  readonly nextAfterMs?: number | undefined;
}

/** Each kind once, in a random order, on one, two or all servers. A single server has no routes to cut. */
export function planEventFaults(seed: number, servers: readonly string[]): EventFault[] {
  const random = new SeededRandom(seed);
  return shuffled(kinds, random)
    .filter((kind) => kind !== 'cut' || servers.length > 1)
    .map((kind) => ({
      kind,
      servers: shuffled(servers, random).slice(0, 1 + random.integer(servers.length)),
      durationMs: durationsMs[random.integer(durationsMs.length)] ?? 0,
      nextAfterMs: random.integer(4) === 0 ? random.integer(4_000) : undefined,
    }));
}
