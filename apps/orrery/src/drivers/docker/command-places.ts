import type { CommandLine } from '../../command-line/command-line.ts';

/** An operand by its position, or a flag by its name. */
export type Argument = number | string;

/** Where a command runs whose cluster is in a container. */
export type Place =
  /** It needs no cluster, or only what the relay and the host's data directory have. */
  | { readonly kind: 'host' }
  /** In the container, with the files that these arguments name sent before and fetched after. */
  | { readonly kind: 'container'; readonly inputs?: readonly Argument[]; readonly outputs?: readonly Argument[] }
  /** It makes or removes a container. */
  | { readonly kind: 'driver' }
  | { readonly kind: 'rejected'; readonly reason: string };

const host: Place = { kind: 'host' };
const container = { kind: 'container' } as const;
const rejected = (reason: string): Place => ({ kind: 'rejected', reason });

/** The first match decides. */
const places: readonly (readonly [names: RegExp, Place])[] = [
  [/^(up|down|fork)$/, { kind: 'driver' }],
  [
    /^(init|list|doctor|envtest|explore|check|kind|driver-image|go-clock|new controller|types|import|restore|config schema)$/,
    host,
  ],
  [/^(dashboard|monitoring|at|chaos library|storage snapshot-status|deployment .+|help|version|completion)$/, host],
  [/^image (map|unmap|mappings)$/, rejected("this host's binaries cannot run in the container; use orrery image load")],
  [/^(token create|join|host .+)$/, rejected('other hosts cannot reach the container')],
  [/^upgrade$/, rejected('orrery down and orrery up start it on the image of this version, with its data')],
  [/^image build$/, { ...container, inputs: ['binary'] }],
  [/^(why|diff)$/, { ...container, inputs: ['encryption-provider-config'] }],
  [/^(recording save|backup|storage backup)$/, { ...container, outputs: [0] }],
  [/^storage restore$/, { ...container, inputs: [0] }],
  [/^(snapshot export|chaos report)$/, { ...container, outputs: [1] }],
  [/^chaos (run|sweep)$/, { ...container, outputs: ['report', 'recording'] }],
  [/^(status|config view|logs|settle|kill|stop|start|step-down|log-level)$/, container],
  [/^(image|events|time|snapshot|chaos)( |$)/, container],
];

/** `undefined` for a command that nobody has decided about. */
export function placeOf({ command, operands, given = {} }: Pick<CommandLine, 'command' | 'operands' | 'given'>) {
  // These flags name a recording or a deployment in place of the cluster.
  const isElsewhere = ['file', 'bus-file'].some((flag) => flag in given && command.flags?.[flag]);
  if (command.internal || isElsewhere) return host;
  const [, place] = places.find(([names]) => names.test(command.name)) ?? [];
  const readsExperiment = command.name === 'chaos run' && /[./\\]/.test(operands[0] ?? '');
  return readsExperiment && place?.kind === 'container' ? { ...place, inputs: [0] } : place;
}
