import { resolve } from 'node:path';
import { isRunning } from '../../channels/admin/admin-socket.driver.ts';
import type { CommandLine } from '../../command-line/command-line.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { lastOptions } from '../../data-directory/record-file.driver.ts';
import { quoted } from '../../terminal/quoted.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** Flags that say what a command acts on, or require that it is said. */
const choosingFlags = ['name', 'data', 'file', 'bus-file', 'deployment', 'remove'];

/** The `--name` or `--data` of the running cluster that `KUBECONFIG` names, for a command that chooses none while none runs in `./.orrery`. It says so, and also if the command acts on another cluster than that. */
export async function currentCluster(
  { command, given = {}, operands }: CommandLine,
  kubeconfig: string | undefined,
  terminal: Terminal,
): Promise<{ name: string } | { data: string } | undefined> {
  const hasOperand = ['[CLUSTER]', '[FILE]'].includes(command.operands?.[0] ?? '') && operands.length > 0;
  if (!kubeconfig || hasOperand || choosingFlags.some((flag) => flag in given)) return undefined;
  const local = chosenCluster({});
  if ((command.cluster !== 'running' && command.cluster !== 'stored') || resolve(kubeconfig) === local.kubeconfig)
    return undefined;
  const { runningClusterOf, namesAnother, deploymentBeside } = await import('./kubeconfig-cluster.ts');
  // A stopped cluster in `./.orrery` comes first: a repeated `down` must not stop a second cluster.
  const isStored = command.cluster === 'stored' && lastOptions(local) !== undefined;
  // Another user's cluster may be running, which the command itself reports.
  const isLocal = isStored || (await isRunning(local.adminSocket).catch(() => true));
  const cluster = isLocal ? undefined : await runningClusterOf(kubeconfig);
  if (cluster === undefined) {
    const deployment = 'deployment' in (command.flags ?? {}) ? deploymentBeside(kubeconfig) : undefined;
    const advice = deployment
      ? `; for that one, select its outer cluster and add --deployment ${quoted(deployment)}`
      : '';
    if (deployment || namesAnother(kubeconfig, local))
      terminal.warn(`using the cluster in ${local.root}, and not the one that KUBECONFIG names${advice}`);
    return undefined;
  }
  terminal.warn(`using the cluster ${cluster.name ?? `in ${cluster.root}`}, which KUBECONFIG names`);
  return cluster.name === undefined ? { data: cluster.root } : { name: cluster.name };
}
