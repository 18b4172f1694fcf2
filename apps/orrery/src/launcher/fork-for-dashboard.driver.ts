import { existsSync } from 'node:fs';
import { parseJson } from '@orrery/api/simulation';
import { readKubeconfigFile } from '@orrery/client';
import { UsageError } from '@orrery/cluster/basics';
import { dashboardv1, encodeMessage } from '@orrery/proto';
import { askAdmin } from '../channels/admin/admin-socket.driver.ts';
import { responseTimeoutMs } from '../channels/admin/wait-timeout.ts';
import type { RelayResponse } from '../channels/container-link/link-requests.ts';
import { askRelay, isInDriverContainer } from '../channels/container-link/relay-client.driver.ts';
import { onHost } from '../channels/rootless/host-requests.driver.ts';
import { type Cluster, chosenCluster, namedClusters } from '../data-directory/known-clusters.driver.ts';
import type { SignIn } from './verbs/relay-sign-in.driver.ts';

/** Each is a process on the host, where an administrator of the cluster may have no account. */
const forksMax = 8;
const forkRoots = new Set<string>();
let isForking = false;

/** The launcher's response to a `ForkRequest`: does `orrery fork` for its cluster in `root`. */
export async function forkForDashboard(root: string, data: Uint8Array): Promise<Uint8Array> {
  const { name, revision, user } = dashboardv1.ForkRequest.decode(data);
  const target = chosenCluster({ name });
  if (isForking) throw new UsageError('the cluster is being forked already');
  for (const known of forkRoots) if (!existsSync(known)) forkRoots.delete(known);
  if (forkRoots.size >= forksMax)
    throw new UsageError(`the dashboard starts at most ${forksMax} forks; orrery down NAME --remove deletes one`);
  const named = namedClusters().find((cluster) => cluster.root === root);
  const source = named ? `--name=${named.name}` : `--data=${root}`;
  const at = revision === undefined ? [] : [`--at=${revision}`];
  isForking = true;
  const { warnings, kubeconfig = target.kubeconfig } = await runFork(source, [name, ...at, `--author=${user}`]).finally(
    () => {
      isForking = false;
    },
  );
  forkRoots.add(target.root);
  const url = await signInUrl(target, user);
  return encodeMessage(dashboardv1.ForkResponse, { url, kubeconfig, warnings });
}

/** The fork has its own CA, and may be older than the user's role binding. The user stays an administrator under the same name. */
async function signInUrl({ kubeconfig, adminSocket }: Cluster, user: string): Promise<string> {
  const { clientCertificate, clientKey } = readKubeconfigFile(kubeconfig);
  const signIn: SignIn = { clientCertificate, clientKey, impersonateUser: user, impersonateGroups: ['system:masters'] };
  return (await askAdmin(adminSocket, ['dashboard', signIn], responseTimeoutMs)).url;
}

/** In a process of its own, which holds the copied objects and cleans up after a failure. In Docker, the host knows the original, and has the kubeconfig. */
async function runFork(source: string, args: readonly string[]): Promise<{ warnings: string[]; kubeconfig?: string }> {
  const {
    stderr = '',
    error,
    kubeconfig,
  }: RelayResponse = await (isInDriverContainer()
    ? askRelay({ kind: 'fork', args })
    : onHost({ kind: 'fork', args: [...args, source] }));
  const messages: string[] = stderr.split('\n').flatMap((line) => Object(parseJson(line)).message ?? []);
  if (error) throw new UsageError(messages.at(-1) ?? error.message);
  return { warnings: messages, kubeconfig };
}
