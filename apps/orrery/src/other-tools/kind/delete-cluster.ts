import { errorMessage } from '@orrery/runtime';
import { down } from '../../commands/down/down-command.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { type KindCall, KindError } from './kind-call.ts';
import { findKindCluster, type KindCluster, kindClusters } from './kind-clusters.driver.ts';
import { removeKindContext } from './kind-kubeconfig.driver.ts';

/** Succeeds where there is no such cluster. */
export function deleteCluster(call: KindCall): Promise<void> {
  call.terminal.note(`Deleting cluster "${call.name}" ...`);
  return remove(call.name, call);
}

/** As with kind, one failure neither stops the others nor changes the exit code. */
export async function deleteClusters(call: KindCall): Promise<void> {
  const { flags, operands, terminal } = call;
  if (!flags.all && operands.length === 0) throw new KindError('no cluster names provided');
  const deleted: string[] = [];
  for (const name of flags.all ? kindClusters().map((cluster) => cluster.name) : operands) {
    await remove(name, call).then(
      () => deleted.push(name),
      (error: unknown) => terminal.warn(errorMessage(error)),
    );
  }
  terminal.note(`Deleted clusters: ${goList(deleted)}`);
}

export async function deleteNodes({ name, nodes, layout }: KindCluster, terminal: Terminal): Promise<void> {
  await down(layout.root, true, terminal);
  if (findKindCluster(name)) throw new KindError(`${layout.root} could not be removed`);
  terminal.note(`Deleted nodes: ${goList(nodes)}`);
}

async function remove(name: string, { flags, terminal }: KindCall): Promise<void> {
  try {
    const cluster = findKindCluster(name);
    // Without a cluster of ours, the context may be that of the real kind's cluster, which keeps running.
    if (cluster === undefined) return;
    await deleteNodes(cluster, terminal);
    await removeKindContext(name, flags.kubeconfig);
  } catch (cause) {
    throw new KindError(`failed to delete cluster "${name}": ${errorMessage(cause)}`, { cause });
  }
}

function goList(names: readonly string[]): string {
  return `[${names.map((name) => JSON.stringify(name)).join(' ')}]`;
}
