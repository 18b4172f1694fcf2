import type { DeploymentLink } from '../drivers/deployment/deployment-link.driver.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** An option of a command. */
export interface Flag {
  readonly about: string;
  /** The value's name in the help (`FILE`), or its choices (`nats|memory`). Absent: the flag is a switch. */
  readonly value?: string;
  readonly default?: string;
  readonly short?: string;
  readonly multiple?: true;
  /** A switch that `--NAME=false` turns off. Without the flag, it has no value. */
  readonly isOnByDefault?: true;
}

export type Flags = Readonly<Record<string, Flag>>;

/** Names of flags by their heading. */
export type FlagGroups<F extends Flags = Flags> = Readonly<Record<string, readonly (keyof F & string)[]>>;

type ValueOf<F extends Flag> = F extends { multiple: true }
  ? readonly string[] | undefined
  : F extends { default: string }
    ? string
    : F extends { value: string }
      ? string | undefined
      : boolean;

/** The flags as typed. */
export type Values<F extends Flags> = { readonly [Name in keyof F]: ValueOf<F[Name]> };

/** The folder that a cluster lives in unless `--data` or a name says otherwise. */
export const dataFolderDefault = '.orrery';

/** Flags that every command takes. */
export const commonFlags = {
  name: { value: 'CLUSTER', about: 'select a named cluster' },
  data: { value: 'DIR', about: `the cluster's data directory (default ${dataFolderDefault})` },
  json: { about: 'print only JSON on standard output' },
  help: { short: 'h', about: 'show the help of the command' },
} satisfies Flags;

/** For commands that also act on a deployment. */
export const deploymentFlag = {
  deployment: { value: 'DIR', about: "act on this directory's deployment, on Docker or in kubectl's context" },
} satisfies Flags;

/** One use of a command. */
export interface Call<F extends Flags = Record<never, Flag>> {
  readonly values: Values<F> & Values<typeof commonFlags>;
  /** Only the flags on the command line, without defaults. */
  readonly given?: Partial<Values<F>>;
  /** As many as the command's `operands` allow. */
  readonly operands: readonly string[];
  /** The operands that follow `--`, if it was typed. */
  readonly afterDashes?: readonly string[] | undefined;
  readonly terminal: Terminal;
  /** With `--deployment`. */
  readonly deployment?: DeploymentLink;
}

/** Where a command runs whose cluster is in a container. */
export type DockerPlace =
  /** `relay`: on the host, but only while the cluster runs. */
  | 'host'
  | 'relay'
  /** In the container. Operands by position, and flags by name, have files that are sent before and fetched after. */
  | { readonly inputs?: readonly (number | string)[]; readonly outputs?: readonly (number | string)[] }
  | { readonly rejected: string };

/** An entry of the table from which parsing, help and completion follow. */
export interface Command<F extends Flags = Record<never, Flag>> {
  /** One word or two: `up`, `image build`. */
  readonly name: string;
  /** `FILE` is needed, `[FILE]` may be left out, `[WORD...]` takes all the rest, `a|b` is a choice. */
  readonly operands?: readonly string[];
  readonly summary: string;
  /** Command lines for its help. */
  readonly examples?: readonly string[];
  readonly flags?: F & Flags;
  /** Headings for a long list of flags, the common ones first. */
  readonly flagGroups?: FlagGroups;
  /** The existing cluster that it acts on: see `standalone` and the following. */
  readonly cluster?: 'none' | 'chosen' | 'stored' | 'running';
  /** With this switch it acts on a `running` cluster instead. */
  readonly runningClusterWith?: string;
  /** Default: in the container for a `stored` or `running` cluster, and otherwise on the host. */
  readonly inDocker?: DockerPlace | ((operands: readonly string[]) => DockerPlace);
  /** Only programs call it: lists of commands leave it out. */
  readonly internal?: true;
  run(call: Call<F>): Promise<void> | void;
}

/** A command's flags under their headings; those without one come last. */
export function groupedFlags({ flags = {}, flagGroups }: Command): [heading: string, flags: Flags][] {
  const named = Object.values(flagGroups ?? {}).flat();
  const others = Object.keys(flags).filter((name) => !named.includes(name));
  return Object.entries({ ...flagGroups, [flagGroups ? 'Other options' : 'Options']: others })
    .filter(([, names]) => names.length > 0)
    .map(([heading, names]) => [heading, Object.fromEntries(names.map((name) => [name, flags[name] as Flag]))]);
}

/** Gives `run` the types of the entry's own flags. */
function declaring(place: Pick<Command, 'cluster' | 'internal'>) {
  return <F extends Flags = Record<never, Flag>>(entry: Command<F>): Command => ({ ...entry, ...place });
}

/** It acts on no existing cluster. */
export const standalone = declaring({ cluster: 'none' });
/** It acts on the cluster that its flags choose. */
export const onChosenCluster = declaring({ cluster: 'chosen' });
/** Or else on the running one that `KUBECONFIG` names, unless `./.orrery` has a cluster. */
export const onStoredCluster = declaring({ cluster: 'stored' });
/** Or else on that one, unless a cluster runs in `./.orrery`. */
export const onRunningCluster = declaring({ cluster: 'running' });
/** Only programs call it. */
export const internalCommand = declaring({ internal: true });
