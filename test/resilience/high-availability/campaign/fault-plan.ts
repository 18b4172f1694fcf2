import { SeededRandom } from '@orrery/runtime';
import { shuffled } from '../../faults/shuffled.ts';

export type Service = 'storage' | 'nats' | 'apiserver';

export interface Fault {
  readonly kind:
    | 'kill'
    | 'freeze'
    | 'disk-full'
    | 'starve'
    | 'delete-data'
    | 'rolling-restart'
    | 'starve-and-kill'
    | 'down-up';
  readonly service: Service | 'cluster';
  /** The leader of `nats` is that of the registry log's stream. */
  readonly target: 'leader' | 'follower' | 'one' | 'all';
  /** Chooses among the instances that fit `target`. */
  readonly pick?: number;
  /** The least that a freeze, a full disk or starvation lasts. */
  readonly holdMs?: number;
}

const roles = ['leader', 'follower'] as const;

const catalog: readonly Fault[] = [
  ...(['kill', 'freeze', 'disk-full', 'starve'] as const).flatMap((kind) =>
    (['storage', 'nats'] as const).flatMap((service) => roles.map((target) => ({ kind, service, target }))),
  ),
  ...(['kill', 'freeze', 'starve'] as const).map((kind): Fault => ({ kind, service: 'apiserver', target: 'one' })),
  ...([...roles, 'all'] as const).map((target): Fault => ({ kind: 'delete-data', service: 'nats', target })),
  ...(['storage', 'nats', 'apiserver'] as const).map(
    (service): Fault => ({ kind: 'rolling-restart', service, target: 'all' }),
  ),
];

/** One in four outlasts the 5 s after which failing reads must show in health. */
const holdsMs = [1_000, 2_000, 3_000, 7_000];

/** Such as `freeze/storage/leader`. */
export function nameOf({ kind, service, target }: Fault): string {
  return `${kind}/${service}/${target}`;
}

/**
 * The catalog in shuffled rounds, so that each fault comes equally often.
 * `selection` is like `storage,freeze/nats`: a fault is chosen if its name has all words of one of the patterns.
 */
export function planFaults(seed: number, count: number, selection = ''): Fault[] {
  const patterns = selection.split(',').map((pattern) => pattern.split('/').filter((word) => word !== ''));
  const chosen = catalog.filter((fault) =>
    patterns.some((words) => words.every((word) => nameOf(fault).split('/').includes(word))),
  );
  if (chosen.length === 0) throw new Error(`no fault fits ${selection}; there are ${catalog.map(nameOf).join(', ')}`);
  const random = new SeededRandom(seed);
  const plan: Fault[] = [];
  while (plan.length < count) {
    for (const fault of shuffled(chosen, random)) {
      plan.push({ ...fault, pick: random.integer(6), holdMs: holdsMs[random.integer(holdsMs.length)] });
    }
  }
  return plan.slice(0, count);
}

/** The plan that `ORRERY_SEED`, `ORRERY_RUNS` and `ORRERY_FAULTS` choose. */
export function plannedByEnvironment(defaults: { seed: number; count: number }) {
  const { ORRERY_SEED, ORRERY_RUNS, ORRERY_FAULTS } = process.env;
  const seed = Number(ORRERY_SEED ?? defaults.seed);
  return { seed, faults: planFaults(seed, Number(ORRERY_RUNS ?? defaults.count), ORRERY_FAULTS) };
}
