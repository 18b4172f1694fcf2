import { resolve } from 'node:path';
import { cellOf, fieldOfFlag, UsageError } from '@orrery/cluster/basics';
import { keepsEarlier } from '@orrery/runtime';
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

/** Their result is the same whatever is selected. */
const indifferent = /^(up|version|doctor|settle|time \w+)$/;
/** They act on no existing cluster. */
const standalone =
  /^(init|list|check|envtest|kind|go-clock|new controller|types|chaos library|completion|config schema|deployment (write|images)|restore|storage (restore|snapshot-status))$/;
/** They set up a cluster or an API server of their own. */
const creating = /^(envtest|explore|kind|fork|import|deployment write)$/;

/** What flags ask for, and the commands whose result would be wrong without it. */
const requests: Record<string, { readonly flags: RegExp; readonly commands: RegExp }> = {
  someObjects: {
    flags: /^(namespace|selector|pods?|container|node|kind)$/,
    commands:
      /^(events( replay)?|logs|diff|why|at|import|(snapshot |storage )?restore|chaos (inject|run|sweep|controller))$/,
  },
  someLines: { flags: /^(search|regex|since|until)$/, commands: /^(events( replay)?|diff|why)$/ },
  allTargets: { flags: /^all$/, commands: /^(down|upgrade|kill|stop|start|snapshot delete|image unmap)$/ },
  anotherNamespace: { flags: /^namespace$/, commands: /^(explore|deployment scale-storage)$/ },
  anotherState: {
    flags: /^(at|snapshot|file)$/,
    commands:
      /^(status|logs|events|diff|why|dashboard|fork|import|(snapshot|recording) save|snapshot restore|(storage )?backup)$/,
  },
  volumeData: { flags: /^volumes$/, commands: /^(import|(storage )?backup)$/ },
  moreInput: {
    flags: /^(file|filename|manifests|deploy|values|set|ci-values|api-versions)$/,
    commands: /^(check|explore|envtest|types)$/,
  },
  stricterVerdict: {
    flags: /^(strict|fail-on|check)$/,
    commands: /^(status|check|why|diff|envtest|explore|chaos (run|sweep))$/,
  },
  outputFile: {
    flags: /^(out|output|junit|report|recording)$/,
    commands: /^(check|why|diff|types|explore|chaos (run|sweep))$/,
  },
  someTrials: { flags: /^(only|shard)$/, commands: /^chaos (run|sweep)$/ },
  faultDuration: { flags: /^duration$/, commands: /^chaos (inject|run)$/ },
  admission: { flags: /^((en|dis)able-admission-plugins|(admission-control-)?config(-file)?)$/, commands: /^check$/ },
  otherImages: { flags: /^(registry|service)$/, commands: /^deployment images$/ },
  currentContext: { flags: /^kubeconfig-merge$/, commands: /^(fork|import)$/ },
};

/** Flags of `up` that say how to start, reach or observe a cluster, and not what it does. */
const incidental =
  /^(timeout|bus|(node-)?processes|(.+-)?port|detach|ephemeral|from|owner|reset|kubeconfig-merge|history-.+|log-.+|otlp-endpoint|tracing-config-file)$/;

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
  const { command, ignored, client } = line;
  if (command.internal || indifferent.test(command.name) || keepsEarlier('ignoresForeignFlags')) return;
  const refused = ignored.find(
    (flag) =>
      client?.flags.includes(flag) ||
      isUnmetRequest(line, flag) ||
      selectsAnotherCluster(line, flag) ||
      (flag in upFlags && shapesNewCluster(line, flag)),
  );
  if (refused === undefined) return;
  const advice = client
    ? `to pass it on, put -- before ${client.name}`
    : `orrery ${command.name} --help lists the options`;
  throw new UsageError(`orrery ${command.name} has no --${refused}; ${advice}`);
}

function isUnmetRequest({ command: { name }, given }: Line, flag: string): boolean {
  if (flag === 'at' && given.at === 'now') return false;
  if (flag === 'namespace' && given.namespace === 'default' && /^(at|explore|chaos \w+)$/.test(name)) return false;
  return Object.values(requests).some(({ flags, commands }) => flags.test(flag) && commands.test(name));
}

function selectsAnotherCluster({ command, operands, given }: Line, flag: string): boolean {
  if (!/^(kubeconfig|context|server|bus-file)$/.test(flag) || standalone.test(command.name)) return false;
  if ('name' in given || 'data' in given || (command.operands?.[0] === '[CLUSTER]' && operands.length > 0))
    return false;
  return resolve(String(given[flag])) !== resolve(dataFolderDefault, 'kubeconfig');
}

function shapesNewCluster({ command: { name }, given }: Line, flag: string): boolean {
  if (!creating.test(name) || incidental.test(flag)) return false;
  if (name === 'fork' && isInheritedByForks(flag)) return false;
  if (name === 'fork' && flag === 'containers' && given.volumes) return given.containers === 'simulated';
  return !usualValues[flag]?.test(String(given[flag]));
}
