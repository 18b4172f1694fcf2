import { join, relative, resolve, sep } from 'node:path';
import { dataFolderDefault } from '../../command-line/command.ts';
import { quoted, quotedForPowerShell } from '../../terminal/quoted.ts';

/** What there is to say about a cluster that has come up. Paths are absolute. */
export interface GreetingFacts {
  /** How long it took. */
  readonly tookMs: number;
  /** How the services run: `all services in one process`. */
  readonly mode: string;
  readonly dataFolder: string;
  /** Of a cluster that has one. */
  readonly name?: string;
  readonly kubeconfig: string;
  readonly logs: string;
  readonly simulated: boolean;
  /** As with simulated pods, the host has no route to cluster IPs. */
  readonly isRootless?: boolean;
  /** Its logs are not on this host. */
  readonly isInContainer?: boolean;
  /** A one-time address. */
  readonly dashboard?: string | undefined;
  /** Manifest of the example, where it is at hand. */
  readonly example: string | undefined;
  /** Where the commands will be typed. */
  readonly currentFolder: string;
  /** What starts this program there: `npx --no-install orrery`, or its path. */
  readonly program: readonly string[];
  /** The commands are for PowerShell. */
  readonly isWindows?: boolean;
  /** The cluster runs as root, and the person who reads this is not root. */
  readonly isSudo?: boolean;
}

const simulationNote = `Pods are simulated: no image is pulled or run, so a wrong tag, flag or port passes a chart's test.
To run your images, use --containers runc.
`;

/** Where the cluster is, and commands to try, which can be pasted into a shell as they are. */
export function greeting(facts: GreetingFacts): string {
  const { tookMs, mode, kubeconfig, logs, dashboard, currentFolder, isWindows } = facts;
  // PowerShell would run an unquoted value as a command.
  const choice = isWindows
    ? `$env:KUBECONFIG = ${quotedForPowerShell(kubeconfig, 'always')}`
    : `export KUBECONFIG=${quoted(kubeconfig)}`;
  return `
ready in ${tookMs} ms (${mode})

  ${choice}

then, for example

${[...kubectlCommands(facts), commandOn(facts, 'status'), commandOn(facts, 'down')].map((line) => `  ${line}`).join('\n')}

${facts.simulated ? simulationNote : ''}${dashboard === undefined ? '' : `The dashboard is at ${dashboard}\n`}${facts.isInContainer ? 'orrery logs prints its logs' : `Logs are in ${shown(logs, currentFolder)}`}.`;
}

function kubectlCommands({ example, currentFolder, simulated, isRootless, isWindows }: GreetingFacts): string[] {
  const nodes = 'kubectl get nodes -o wide';
  if (example === undefined) return [nodes, 'kubectl get pods --all-namespaces'];
  return [
    nodes,
    `kubectl apply -f ${commandLine([shown(example, currentFolder)], isWindows)}`,
    'kubectl rollout status deployment/hello',
    simulated || isRootless
      ? 'kubectl port-forward service/hello 8080:80    # and elsewhere: curl http://127.0.0.1:8080/'
      : "curl http://$(kubectl get service hello -o jsonpath='{.spec.clusterIP}')/",
  ];
}

/** `orrery down --data elsewhere`: a command of this program about this cluster. */
export function commandOn(facts: Omit<GreetingFacts, 'tookMs' | 'mode' | 'simulated'>, verb: string): string {
  const { program, dataFolder, currentFolder, name, isWindows, isSudo } = facts;
  const isDefault = resolve(currentFolder, dataFolderDefault) === dataFolder;
  const cluster = name !== undefined ? [name] : isDefault ? [] : ['--data', shown(dataFolder, currentFolder)];
  // sudo's own PATH lacks a Node from nvm or Homebrew.
  const prefix = isSudo && verb === 'down' ? 'sudo env "PATH=$PATH" ' : '';
  return prefix + commandLine([...program, verb, ...cluster], isWindows);
}

function commandLine(words: readonly string[], isWindows = false): string {
  return words.map((word) => (isWindows ? quotedForPowerShell(word) : quoted(word))).join(' ');
}

/** The shorter way to a path: from the current folder where it lies in there. One that could be taken for an option begins with `./`. */
function shown(path: string, currentFolder: string): string {
  const short = relative(currentFolder, path);
  if (short === '') return '.';
  if (short === '..' || short.startsWith(`..${sep}`)) return path;
  return short.startsWith('-') ? `./${short}` : short;
}

/** Where `npx` looks for a program that is installed around `folder`. */
export function installedPrograms(folder: string, program: string): string[] {
  const parent = resolve(folder, '..');
  const here = join(folder, 'node_modules', '.bin', program);
  return parent === folder ? [here] : [here, ...installedPrograms(parent, program)];
}
