import { isRunning } from '../../channels/admin/admin-socket.driver.ts';
import type { CommandLine } from '../../command-line/command-line.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { lastOptions } from '../../data-directory/record-file.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** Flags that say what a command acts on, or require that it is said. */
const choosingFlags = ['name', 'data', 'file', 'bus-file', 'remove'];

/** The `--name` or `--data` of the running cluster that `KUBECONFIG` names, for a command that chooses none while none runs in `./.orrery`. */
export async function currentCluster(
  { command, given = {}, operands }: CommandLine,
  kubeconfig: string | undefined,
  terminal: Terminal,
): Promise<{ name: string } | { data: string } | undefined> {
  const hasOperand = command.operands?.[0] === '[CLUSTER]' && operands.length > 0;
  if (!kubeconfig || hasOperand || choosingFlags.some((flag) => flag in given)) return undefined;
  const local = chosenCluster({});
  // A stopped cluster in `./.orrery` comes first: a repeated `down` must not stop a second cluster.
  if (command.cluster !== 'running' && (command.cluster !== 'stored' || lastOptions(local))) return undefined;
  // Another user's cluster may be running, which the command itself reports.
  if (await isRunning(local.adminSocket).catch(() => true)) return undefined;
  const cluster = await (await import('./kubeconfig-cluster.ts')).runningClusterOf(kubeconfig);
  if (cluster === undefined) return undefined;
  terminal.warn(`using the cluster ${cluster.name ?? `in ${cluster.root}`}, which KUBECONFIG names`);
  return cluster.name === undefined ? { data: cluster.root } : { name: cluster.name };
}
