import { delimiter, dirname } from 'node:path';
import { firstDocumentOf } from '@orrery/cluster/user-files';
import { orElse } from '@orrery/runtime';
import { isRunning } from '../../channels/admin/admin-socket.driver.ts';
import {
  type Cluster,
  chosenCluster,
  namedClusters,
  temporaryClusters,
} from '../../data-directory/known-clusters.driver.ts';
import { entriesOf } from '../../host/entries-of.driver.ts';

interface Kubeconfig {
  readonly 'current-context'?: string;
  readonly contexts?: readonly ({ name?: string; context?: { cluster?: string } } | null)[];
  readonly clusters?: readonly ({ name?: string; cluster?: Record<string, string> } | null)[];
}

/** The running cluster of this host that has the server and the CA of the current context. `list` is the value of `KUBECONFIG`. No server is contacted. */
export async function runningClusterOf(list: string): Promise<Cluster | undefined> {
  const files = list.split(delimiter).filter(Boolean);
  const wanted = currentServer(files);
  if (wanted === undefined) return undefined;
  const beside = files.map((file) => chosenCluster({ data: dirname(file) }));
  for (const cluster of [...namedClusters(), ...beside, ...temporaryClusters()]) {
    if (currentServer([cluster.kubeconfig]) !== wanted) continue;
    if (await isRunning(cluster.adminSocket).catch(() => false)) return cluster;
  }
  return undefined;
}

/** Both have a current context, and these differ in their server or CA. */
export function namesAnother(list: string, { kubeconfig }: Cluster): boolean {
  const [named, own] = [currentServer(list.split(delimiter).filter(Boolean)), currentServer([kubeconfig])];
  return named !== undefined && own !== undefined && named !== own;
}

/** The deployment's directory that holds this kubeconfig. */
export function deploymentBeside(kubeconfig: string): string | undefined {
  return orElse(() => entriesOf(dirname(kubeconfig)), undefined)?.includes('deployment.json')
    ? dirname(kubeconfig)
    : undefined;
}

/** As for kubectl, the first file that defines something wins. */
function currentServer(files: readonly string[]): string | undefined {
  const configs = files.map(read);
  const current = configs.map((config) => config['current-context']).find(Boolean);
  const context = configs.flatMap(({ contexts }) => contexts).find((one) => one?.name === current)?.context;
  const cluster = configs.flatMap(({ clusters }) => clusters).find((one) => one?.name === context?.cluster)?.cluster;
  return cluster ? `${cluster.server} ${cluster['certificate-authority-data']}` : undefined;
}

/** A missing or invalid file names no cluster. */
function read(file: string): Kubeconfig {
  return orElse(() => firstDocumentOf(file), undefined) ?? {};
}
