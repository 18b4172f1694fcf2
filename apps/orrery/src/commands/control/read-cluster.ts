import { HttpApiClient, loadKubeconfig, serverUrl } from '@orrery/client';
import { UsageError } from '@orrery/cluster/basics';
import { type ListedCluster, listCluster } from '@orrery/control/import';
import { DeadlineExceededError, plain, SystemTimers, unlessAborted, withDeadline } from '@orrery/runtime';
import { WaitTimeoutError } from '../../channels/admin/wait-timeout.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { withProgress } from '../../terminal/with-progress.ts';

interface Source {
  readonly kubeconfig: string;
  readonly context: string | undefined;
  readonly namespace: string | undefined;
}

/** Lists a running cluster for `orrery import`, and warns of what it could not read. */
export async function readCluster(source: Source, timeoutMs: number, terminal: Terminal): Promise<ListedCluster> {
  if (source.namespace !== undefined && !/^[a-z0-9-]{1,63}$/.test(source.namespace))
    throw new UsageError(`--namespace must be the name of one namespace, not "${source.namespace}"`);
  const cluster = await listInTime(source, timeoutMs, terminal);
  const { namespace, skipped } = cluster;
  if (namespace !== source.namespace)
    terminal.warn(plain(`read only the context's namespace ${namespace}: listing all namespaces is forbidden`));
  for (const reason of new Set(skipped.values())) {
    const resources = [...skipped.keys()].filter((resource) => skipped.get(resource) === reason);
    terminal.warn(plain(`not read (${reason}): ${resources.join(', ')}`));
  }
  if (namespace === undefined && skipped.get('pods') === 'forbidden')
    terminal.warn('if your permissions are limited to one namespace, name it with --namespace');
  return cluster;
}

async function listInTime({ kubeconfig, context, namespace }: Source, timeoutMs: number, terminal: Terminal) {
  const timers = new SystemTimers();
  const config = loadKubeconfig([kubeconfig]);
  const access = { ...config.access(context), userAgent: 'orrery-import', compression: true };
  const api = new HttpApiClient(access, timers);
  let awaited = 'the credential plugin';
  const onList = (resource: string) => {
    awaited = `the list of ${resource}`;
  };
  try {
    return await withDeadline(timers, timeoutMs, async (signal) => {
      // Before the line of progress, which would overwrite the plugin's prompt.
      if (access.credentialSource && serverUrl(access).protocol === 'https:')
        await unlessAborted(access.credentialSource.current(access), signal);
      awaited = "the cluster's API discovery";
      const listing = listCluster(api, { namespace, contextNamespace: config.namespace(context), onList });
      return withProgress(terminal, async () => `waiting for ${awaited}`, unlessAborted(listing, signal));
    });
  } catch (error) {
    throw error instanceof DeadlineExceededError ? new WaitTimeoutError(awaited, timeoutMs, []) : error;
  } finally {
    api.close();
  }
}
