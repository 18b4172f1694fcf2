import { existsSync, readFileSync } from 'node:fs';
import { delimiter, dirname, resolve } from 'node:path';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { lastOptions } from '../../data-directory/record-file.driver.ts';
import { KubeconfigDocument } from '../../host/kubeconfig/kubeconfig-document.ts';
import { addContext, unmerge, userKubeconfigFile } from '../../host/kubeconfig/user-kubeconfig.driver.ts';
import { type KindCall, KindError } from './kind-call.ts';
import { type KindCluster, usableKindCluster } from './kind-clusters.driver.ts';

export async function getKubeconfig(call: KindCall): Promise<void> {
  const { name, layout } = await clusterOf(call);
  const document = new KubeconfigDocument(Buffer.alloc(0), layout.kubeconfig);
  document.add(`kind-${name}`, readFileSync(layout.kubeconfig, 'utf8'));
  call.terminal.print(document.toString());
}

export async function exportKubeconfig(call: KindCall): Promise<void> {
  await addKindContext(await clusterOf(call), call);
}

export async function addKindContext({ name, layout }: KindCluster, { flags, terminal }: KindCall): Promise<void> {
  await addContext(kubeconfigToChange(flags.kubeconfig), `kind-${name}`, layout.kubeconfig);
  terminal.note(`Set kubectl context to "kind-${name}"`);
}

/** As with kind, no other context becomes the current one: a suite that carries on must not reach the user's previous cluster. */
export async function removeKindContext(name: string, explicit: string | undefined): Promise<void> {
  for (const file of kubeconfigFiles(explicit)) await unmerge({ file, context: `kind-${name}`, previous: '' });
}

/** kubectl's rule: the first file that exists, or else the last. Throws `KindError`. */
export function kubeconfigToChange(explicit: string | undefined): string {
  const file = kubeconfigFiles(explicit).reduce((chosen, next) => (existsSync(chosen) ? chosen : next));
  const owner = chosenCluster({ data: dirname(file) });
  // Orrery's commands for that cluster would follow the new current context.
  if (owner.kubeconfig === resolve(file) && lastOptions(owner)?.containers)
    throw new KindError(`${file} belongs to the cluster in ${owner.root}; unset KUBECONFIG, or choose another file`);
  return file;
}

function kubeconfigFiles(explicit: string | undefined): string[] {
  const files = explicit ? [explicit] : (process.env.KUBECONFIG ?? '').split(delimiter).filter(Boolean);
  return files.length > 0 ? files : [userKubeconfigFile()];
}

function clusterOf({ name, flags, terminal }: KindCall): Promise<KindCluster> {
  if (flags.internal) terminal.warn('--internal is ignored: there is no Docker network, and the server is 127.0.0.1');
  const remedy = 'Use the --name option to select a different cluster';
  return usableKindCluster(
    name,
    `could not locate any control plane nodes for cluster named '${name}'. ${remedy}`,
    terminal,
  );
}
