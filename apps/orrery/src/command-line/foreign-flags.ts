import { resolve } from 'node:path';
import { cellOf, fieldOfFlag, UsageError } from '@orrery/cluster/basics';
import { type Command, dataFolderDefault, type Flags } from './command.ts';

/** A command line with flags of other commands. */
interface Line {
  readonly command: Command;
  readonly operands: readonly string[];
  readonly given: Readonly<Record<string, unknown>>;
  readonly ignored: readonly string[];
  /** The program that the command runs, and the flags that follow it without a `--` before it. */
  readonly client: { readonly name: string; readonly flags: readonly string[] } | undefined;
}

const selectors = ['selector', 'pod', 'pods', 'container', 'node', 'kind'];

/** What flags ask for. `FLAG!=VALUE` asks for nothing with that value. */
const requests = {
  someObjects: ['namespace', ...selectors],
  someObjectsInDefault: ['namespace!=default', ...selectors],
  anotherNamespace: ['namespace'],
  anotherThanDefault: ['namespace!=default'],
  someLines: ['search', 'regex', 'since', 'until'],
  allTargets: ['all'],
  anotherState: ['at!=now', 'snapshot', 'file'],
  volumeData: ['volumes'],
  moreInput: ['file', 'filename', 'manifests', 'deploy', 'values', 'set', 'ci-values', 'api-versions'],
  stricterVerdict: ['strict', 'fail-on', 'check'],
  outputFile: ['out', 'output', 'junit', 'report', 'recording'],
  someTrials: ['only', 'shard'],
  faultDuration: ['duration'],
  admission: ['enable-admission-plugins', 'disable-admission-plugins', 'admission-control-config-file', 'config'],
  otherImages: ['registry', 'service'],
  currentContext: ['kubeconfig-merge'],
};

/** The last two are about the flags of `up`: those that shape a cluster, and those of them that a fork does not take from its original. */
export type UnmetRequest = keyof typeof requests | 'newCluster' | 'otherThanOriginal';

/** Flags of `up` that say how to start, reach or observe a cluster, and not what it does. */
const incidental =
  /^(timeout|bus|(node-)?processes|restart-unresponsive|(.+-)?port|detach|ephemeral|from|owner|reset|kubeconfig-merge|history-.+|log-.+|otlp-endpoint|tracing-config-file)$/;

/** Values of `up`'s flags that ask for what the creating commands do anyway. */
const usualValues: Readonly<Record<string, RegExp>> = {
  nodes: /^1$/,
  containers: /^(simulated|auto)$/,
  topology: /^single$/,
  'storage-replicas': /^1$/,
  'control-api': /^on$/,
  'run-mode': /^auto$/,
  cni: /^orrery$/,
  'proxy-mode': /^iptables$/,
  without: /^((dashboard|recorder|log-collector)(,|$))+$/,
};

/** A fork takes these from its original, so only the command itself can tell whether they differ. */
export function isInheritedByForks(flag: string): boolean {
  const field = fieldOfFlag(flag);
  return field !== undefined && !incidental.test(flag) && cellOf(field, 'fork').length === 0;
}

/**
 * Throws `UsageError` for a flag of another command that would have changed this one's result. Scripts pass one set of flags to all their commands,
 * so any other is only warned about.
 */
export function refuseForeignFlags(line: Line, upFlags: Flags): void {
  const { command, ignored, client, given } = line;
  const { name, internal, refuses = [] } = command;
  if (internal || refuses === 'nothing') return;
  const asksFor = (request: UnmetRequest, flag: string): boolean =>
    request === 'newCluster' || request === 'otherThanOriginal'
      ? flag in upFlags && shapesNewCluster(given, flag, request === 'otherThanOriginal')
      : requests[request].some((one) => one.split('!=')[0] === flag && one !== `${flag}!=${given[flag]}`);
  const refused = ignored.find(
    (flag) =>
      client?.flags.includes(flag) ||
      selectsAnotherCluster(line, flag) ||
      refuses.some((request) => asksFor(request, flag)),
  );
  if (refused === undefined) return;
  const advice = client ? `to pass it on, put -- before ${client.name}` : `orrery ${name} --help lists the options`;
  throw new UsageError(`orrery ${name} has no --${refused}; ${advice}`);
}

function selectsAnotherCluster({ command, operands, given }: Line, flag: string): boolean {
  // A switch of `doctor`, but kubectl's takes a name, which would become an operand here.
  if (flag === 'cluster') return true;
  if (!['kubeconfig', 'context', 'server', 'bus-file'].includes(flag) || command.cluster === 'none') return false;
  if ('name' in given || 'data' in given || (command.operands?.[0] === '[CLUSTER]' && operands.length > 0))
    return false;
  return resolve(String(given[flag])) !== resolve(dataFolderDefault, 'kubeconfig');
}

function shapesNewCluster(given: Line['given'], flag: string, isFork: boolean): boolean {
  if (incidental.test(flag) || (isFork && isInheritedByForks(flag))) return false;
  if (isFork && flag === 'containers' && given.volumes) return given.containers === 'simulated';
  return !usualValues[flag]?.test(String(given[flag]));
}
