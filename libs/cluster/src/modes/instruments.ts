import type { ClusterSpec } from '../spec/cluster-spec.ts';
import { modesOf, type RunModeName } from './modes.ts';

interface Obstacle {
  readonly mode: RunModeName;
  readonly reason: string;
  /** A field that lifts it. */
  readonly unless?: { readonly text: string; holds(spec: ClusterSpec): unknown };
}

const ownClock = 'an external runtime and other hosts use their own clock';
const separateClocks = 'its services are separate processes; start it without --processes and --topology ha';
const controlOff = {
  text: '`--control-api` is not `off`',
  holds: ({ controlApi }: ClusterSpec) => controlApi !== false,
};

/** The modes that lack a feature which no field asks for. */
export const instrumentObstacles = {
  clock: [
    { mode: 'multiHost', reason: ownClock },
    { mode: 'externalRuntime', reason: ownClock },
    { mode: 'real', reason: 'it runs with --control-api off', unless: controlOff },
    { mode: 'ha', reason: separateClocks },
    { mode: 'processes', reason: separateClocks },
    { mode: 'simulated', reason: 'it runs with --control-api off', unless: controlOff },
  ],
  localBinaries: [
    { mode: 'ha', reason: 'local binaries need a cluster in one process; start it without --topology ha' },
    { mode: 'processes', reason: 'local binaries need a cluster in one process; start it without --processes' },
    { mode: 'multiHost', reason: 'local binaries do not run with --node-ip' },
    { mode: 'externalRuntime', reason: 'local binaries do not run with --container-runtime-endpoint' },
  ],
} as const satisfies Record<string, readonly Obstacle[]>;

/** Why a cluster lacks the instrument; `undefined` if it has it. */
export function obstacleTo(instrument: keyof typeof instrumentObstacles, spec: ClusterSpec): string | undefined {
  const modes = modesOf(spec);
  const obstacles: readonly Obstacle[] = instrumentObstacles[instrument];
  return obstacles.find(({ mode, unless }) => modes.includes(mode) && !unless?.holds(spec))?.reason;
}
