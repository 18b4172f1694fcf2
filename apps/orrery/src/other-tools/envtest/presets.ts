import { UsageError } from '@orrery/cluster/basics';
import { enabledControllers, UnknownControllerError } from '@orrery/controller-manager';
import type { Values } from '../../command-line/command.ts';
import { listed, oneOf, wholeNumber } from '../../command-line/option-values.ts';
import type { RunChoice } from '../../data-directory/run-choice-file.driver.ts';
import type { envtestFlags } from './envtest-flags.ts';
import type { ApiServerFlags } from './upstream-flags.ts';

/** What runs beside the API server. */
export interface Components {
  readonly nodes: number;
  /** Entries of upstream's `--controllers`. */
  readonly controllers: readonly string[];
  /** What `orrery up` adds to simulated nodes, such as the default StorageClass. See `PlannedCluster`. */
  readonly addOns: boolean;
  /** The authorization mode `Node` is on, whatever `--authorization-mode` says. */
  readonly nodeAuthorizer: boolean;
}

/** The options of one source, unvalidated: `orrery envtest`, the environment, or the API server's flags. */
export type Choice = Partial<Values<typeof envtestFlags>>;

const cleanupControllers = [
  'garbage-collector-controller',
  'namespace-controller',
  'serviceaccount-controller',
  'serviceaccount-token-controller',
  // Admission adds their finalizers, which would keep a PVC, and with it its namespace, forever.
  'persistentvolumeclaim-protection-controller',
  'persistentvolume-protection-controller',
  'volumeattributesclass-protection-controller',
];

const presets = {
  bare: { nodes: 0, controllers: [], addOns: false, nodeAuthorizer: false },
  cleanup: { nodes: 0, controllers: cleanupControllers, addOns: false, nodeAuthorizer: false },
  full: { nodes: 1, controllers: ['*'], addOns: true, nodeAuthorizer: true },
} satisfies Record<string, Components>;

const presetNames = Object.keys(presets) as (keyof typeof presets)[];
const nodesMax = 250;

/** Later choices win, and one that names a preset discards all earlier ones. Throws `UsageError`. */
export function chosenComponents(...choices: readonly Choice[]): Components {
  const { preset, nodes, controllers } = choices.reduce(overridden, {});
  const base = presets[oneOf('preset', preset ?? 'full', presetNames)];
  const nodeCount = nodes === undefined ? base.nodes : wholeNumber('nodes', nodes, 0, nodesMax);
  if (nodeCount > 0 && base.nodes === 0) throw new UsageError(`--preset ${preset} has no nodes; use --preset full`);
  if (controllers === undefined) return { ...base, nodes: nodeCount };
  const entries = listed(controllers);
  const allowed = ['*', ...allowedControllers(entries)];
  // Without a preset, the list is complete, as in kube-controller-manager.
  const kept = preset === undefined ? [] : base.controllers.filter((name) => allowed.includes(name));
  return { ...base, nodes: nodeCount, controllers: [...kept, ...entries] };
}

/** An empty variable counts as unset. */
export function environmentChoice(environment: Readonly<Record<string, string | undefined>>): Choice {
  return {
    preset: environment.ORRERY_ENVTEST_PRESET || undefined,
    nodes: environment.ORRERY_ENVTEST_NODES || undefined,
    controllers: environment.ORRERY_ENVTEST_CONTROLLERS || undefined,
  };
}

export function apiServerChoice(flags: ApiServerFlags): Choice {
  return {
    preset: flags.text('orrery-preset'),
    nodes: flags.text('orrery-nodes'),
    // envtest repeats a flag for each of its values.
    controllers: flags.all('orrery-controllers').join() || undefined,
  };
}

/** The choice as flags of `orrery as-kube-apiserver`. */
export function choiceFlags({ preset, nodes, controllers }: Choice): string[] {
  const given = Object.entries({ preset, nodes, controllers }).filter(([, value]) => value !== undefined);
  return given.map(([name, value]) => `--${name}=${value}`);
}

function overridden(earlier: Choice, later: Choice): Choice {
  if (later.preset !== undefined) return later;
  return { ...earlier, nodes: later.nodes ?? earlier.nodes, controllers: later.controllers ?? earlier.controllers };
}

/** The controllers that no `-NAME` leaves out. Throws `UsageError`. */
function allowedControllers(entries: readonly string[]): string[] {
  try {
    return enabledControllers(['*', ...entries]);
  } catch (cause) {
    throw cause instanceof UnknownControllerError
      ? new UsageError(`--controllers: ${cause.message}`, { cause })
      : cause;
  }
}

/** Throws `UsageError` where no pod could run the binaries. */
export function checkMappings({ mappings }: RunChoice, { nodes, addOns }: Components): void {
  if (mappings.length > 0 && (nodes === 0 || !addOns)) throw new UsageError('--run needs --preset full, with a node');
}
