import { SeededRandom } from '@orrery/runtime';

export const versions = ['1.33', '1.34', '1.35', '1.36', '1.37', '1.38'];

export type Action =
  /** Replaces the ConfigMaps by `count` from number `first` on, one request each. */
  | { readonly do: 'write'; readonly first: number; readonly count: number }
  | { readonly do: 'scale'; readonly replicas: number }
  | { readonly do: 'advance'; readonly minutes: number }
  | { readonly do: 'save' | 'restore'; readonly name: string }
  /** It is still active during the next step. */
  | { readonly do: 'fault'; readonly fault: object }
  | { readonly do: 'upgrade'; readonly version: string }
  /** `restart` is `down` and `up`; `copy` is `down` on a copy of the data directory. The sequence goes on in a fork or import. */
  | { readonly do: 'pause' | 'resume' | 'settle' | 'fork' | 'import' | 'restart' | 'copy' };

export type Step = Action & {
  /** `kill -9`, at the action's first visible effect or after this share of its usual time. */
  readonly kill?: 'effect' | number;
  /** The disk is full during the action. Where each service has its own, the number from 0 to 1 chooses. */
  readonly full?: number;
};

export interface Sequence {
  readonly seed: number;
  readonly version: string;
  readonly nodes: number;
  readonly steps: readonly Step[];
}

const faults = [
  { kind: 'api-error', service: 'scheduler' },
  { kind: 'api-conflict', service: 'controller-manager', rate: 0.5 },
  { kind: 'stale-cache', service: 'controller-manager' },
  { kind: 'partition', node: 'node-1' },
  { kind: 'disk-slow', service: 'storage', delay: '5ms' },
];
const stepCount = 10;

export function sequenceOf(seed: number): Sequence {
  const random = new SeededRandom(`instruments/${seed}`);
  const pick = <T>(choices: readonly T[]): T => choices[random.integer(choices.length)] as T;
  const version = pick(versions.slice(0, 4));
  let [newest, saved] = [version, [] as string[]];
  const write = (): Action => ({ do: 'write', first: random.integer(20), count: 5 + random.integer(20) });
  const advance = (): Action => ({ do: 'advance', minutes: pick([3, 3, 6]) });
  const save = (): Action => {
    const name = pick(['a', 'a', 'b']);
    saved.push(name);
    return { do: 'save', name };
  };
  const restore = (): Action => (saved.length > 0 ? { do: 'restore', name: pick(saved) } : save());
  const upgrade = (): Action => {
    if (newest === versions.at(-1)) return { do: 'restart' };
    newest = pick(versions.filter((one) => one > newest));
    return { do: 'upgrade', version: newest };
  };
  const leave = (): Action => {
    saved = [];
    return { do: pick(['fork', 'import'] as const) };
  };
  const others: (() => Action)[] = [
    () => ({ do: 'scale', replicas: random.integer(4) }),
    () => ({ do: 'fault', fault: { ...pick(faults), duration: '3s' } }),
    () => ({ do: pick(['pause', 'pause', 'resume'] as const) }),
    () => ({ do: pick(['settle', 'copy'] as const) }),
    () => ({ do: 'restart' }),
  ];
  const steps: Step[] = [write(), save(), write()];
  while (steps.length < stepCount) {
    const action = pick([write, advance, advance, save, restore, restore, restore, upgrade, leave, ...others])();
    const trouble = pick([
      {},
      {},
      {},
      {},
      { kill: 'effect' as const },
      { kill: random.next() },
      { full: random.next() },
    ]);
    steps.push({ ...action, ...(action.do !== 'copy' && trouble) });
  }
  return { seed, version, nodes: 1 + random.integer(2), steps };
}

/** `count` seeds from the commit's on, or those of `ORRERY_MODEL_SEEDS`, such as `7` or `1-500`. */
export function seeds(count: number): number[] {
  const own = Number(process.env.ORRERY_TEST_SEED);
  const [first = own, last = first] = process.env.ORRERY_MODEL_SEEDS?.split('-').map(Number) ?? [own, own + count - 1];
  return Array.from({ length: last - first + 1 }, (_, at) => first + at);
}
