import { existsSync } from 'node:fs';
import { errorMessage, plainLines } from '@orrery/runtime';
import type { Call } from '../../command-line/command.ts';
import { type RunChoice, readRunChoice } from '../../data-directory/run-choice-file.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { kindHelp, parseKindArguments } from './kind-arguments.ts';
import { type KindCall, KindError } from './kind-call.ts';
import { getClusters, getNodes } from './kind-clusters.driver.ts';
import type { scriptFlags } from './kind-flags.ts';
import { kindVersion, kindVersionLine } from './kind-version.ts';

const deleting = () => import('./delete-cluster.ts');
const kubeconfigs = () => import('./kind-kubeconfig.driver.ts');
const loading = () => import('./load-images.ts');

const verbs: Record<KindCall['verb'], (call: KindCall) => Promise<void> | void> = {
  'create cluster': async (call) => (await import('./create-cluster.driver.ts')).createKindCluster(call),
  'delete cluster': async (call) => (await deleting()).deleteCluster(call),
  'delete clusters': async (call) => (await deleting()).deleteClusters(call),
  'export kubeconfig': async (call) => (await kubeconfigs()).exportKubeconfig(call),
  'export logs': async (call) => (await import('./export-logs.driver.ts')).exportLogs(call),
  'get clusters': getClusters,
  'get kubeconfig': async (call) => (await kubeconfigs()).getKubeconfig(call),
  'get nodes': getNodes,
  'load docker-image': async (call) => (await loading()).loadDockerImages(call),
  'load image-archive': async (call) => (await loading()).loadImageArchives(call),
  version: ({ flags, terminal }) => terminal.print(flags.quiet ? kindVersion : kindVersionLine),
  '--version': ({ terminal }) => terminal.print(`kind version ${kindVersion}`),
  help: ({ terminal }) => terminal.print(kindHelp()),
  incomplete: ({ terminal }) => {
    terminal.print(kindHelp());
    throw new KindError('Subcommand is required');
  },
};

/** What the executable of `orrery kind` runs. */
export async function asKind({ given = {}, operands, terminal }: Call<typeof scriptFlags>): Promise<void> {
  const [choiceFolder = '', ...args] = operands;
  try {
    const parsed = parseKindArguments(args);
    const flags = { name: process.env.KIND_CLUSTER_NAME, ...parsed.flags };
    await verbs[parsed.verb]({
      ...parsed,
      flags,
      name: flags.name || 'kind',
      script: { flags: given, runChoice: () => storedChoice(choiceFolder) },
      terminal: withKindStreams(terminal, flags.quiet === true),
    });
  } catch (error) {
    log(`ERROR: ${errorMessage(error)}`);
    process.exitCode = 1;
  }
}

/** Without its mappings, a suite would test simulated pods. */
function storedChoice(folder: string): RunChoice {
  if (!existsSync(folder)) throw new KindError(`${folder} is missing; run "orrery kind" again`);
  return readRunChoice(folder);
}

/** Unlike kind's, `--quiet` keeps warnings and errors: they name what Orrery does not do. */
function withKindStreams(terminal: Terminal, isQuiet: boolean): Terminal {
  const drop = () => undefined;
  const warn = (text: string) => log(`WARNING: ${text}`);
  return {
    ...terminal,
    isInteractive: false,
    progress: drop,
    progressLine: warn,
    result: drop,
    note: isQuiet ? drop : log,
    warn,
  };
}

function log(text: string): void {
  process.stderr.write(`${plainLines(text)}\n`);
}
