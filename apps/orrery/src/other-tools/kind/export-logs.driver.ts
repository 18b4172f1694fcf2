import { copyFileSync, createWriteStream, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { Pod } from '@orrery/api/objects';
import { HttpApiClient, HttpsTransport, openResponse, readKubeconfigFile } from '@orrery/client';
import { errorMessage, SystemTimers } from '@orrery/runtime';
import { containerRoot } from '../../channels/container-link/container-layout.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import { withClusterLink } from '../../drivers/docker/docker-cluster.driver.ts';
import { fetchFiles } from '../../drivers/docker/link-files.driver.ts';
import { LogFolder } from '../../launcher/logs/log-folder.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { type KindCall, KindError } from './kind-call.ts';
import { findKindCluster, isClusterRunning } from './kind-clusters.driver.ts';
import { kindVersionLine } from './kind-version.ts';

interface ContainerLog {
  /** Of the API request. */
  readonly path: string;
  /** As in kind's export: `NODE/pods/NAMESPACE_POD_UID/CONTAINER/RESTART.log`. */
  readonly file: string;
}

/** Also exports the services' logs of a cluster that has failed to start or was killed. */
export async function exportLogs({ name, operands, terminal }: KindCall): Promise<void> {
  if (operands.length > 1) throw new KindError(`accepts at most 1 arg(s), received ${operands.length}`);
  const { layout } = findKindCluster(name) ?? {};
  if (layout === undefined) throw new KindError(`unknown cluster "${name}"`);
  const directory = operands[0] ?? mkdtempSync(join(tmpdir(), 'kind-logs-'));
  terminal.note(`Exporting logs for cluster "${name}" to:`);
  terminal.print(directory);
  mkdirSync(join(directory, 'orrery'), { recursive: true });
  writeFileSync(join(directory, 'kind-version.txt'), `${kindVersionLine}\n`);
  await exportServiceLogs(layout, join(directory, 'orrery'), terminal);
  if (await isClusterRunning(layout, terminal)) await exportPodLogs(layout.kubeconfig, directory, terminal);
  else terminal.warn(`the pods' logs are not exported: cluster "${name}" is not running`);
}

async function exportServiceLogs(cluster: Cluster, directory: string, terminal: Terminal): Promise<void> {
  for (const file of new LogFolder(cluster.logs).files()) copyFileSync(join(cluster.logs, file), join(directory, file));
  // With the Docker driver, this host has only the relay's log.
  if (readRecord(cluster.root).docker)
    await withClusterLink(cluster, terminal, (link, { name }) =>
      fetchFiles(link, `${containerRoot(name)}/logs`, join(directory, 'container'), terminal),
    );
}

/** Through the API, because simulated nodes keep them in memory. */
async function exportPodLogs(kubeconfig: string, directory: string, terminal: Terminal): Promise<void> {
  const access = readKubeconfigFile(kubeconfig);
  const api = new HttpApiClient(access, new SystemTimers());
  const { items } = await api.list(Pod).finally(() => api.close());
  const transport = new HttpsTransport(access);
  for (const { path, file } of items.flatMap(logsOf)) {
    await download(transport, path, join(directory, file)).catch((error: unknown) =>
      terminal.warn(`${file} is not exported: ${errorMessage(error)}`),
    );
  }
  transport.close();
}

function logsOf({ metadata: { namespace, name, uid }, spec, status }: Pod): ContainerLog[] {
  const containers = [status?.initContainerStatuses, status?.containerStatuses, status?.ephemeralContainerStatuses];
  return containers
    .flatMap((statuses) => statuses ?? [])
    .flatMap(({ name: container, state, lastState, restartCount }) => {
      const logOf = (restart: number, isPrevious: boolean) => ({
        path: `/api/v1/namespaces/${namespace}/pods/${name}/log?container=${encodeURIComponent(container)}&timestamps=true&previous=${isPrevious}`,
        // The API does not validate the names in a status.
        file: join(
          spec?.nodeName ?? '',
          'pods',
          `${namespace}_${name}_${uid}`,
          container.replace(/[^\w-]/g, '_'),
          `${restart}.log`,
        ),
      });
      if (state?.waiting) return lastState?.terminated ? [logOf(restartCount, true)] : [];
      return [logOf(restartCount, false), ...(lastState?.terminated ? [logOf(restartCount - 1, true)] : [])];
    });
}

async function download(transport: HttpsTransport, path: string, file: string): Promise<void> {
  const request = { method: 'GET', path, contentType: '', body: new Uint8Array() } as const;
  const response = await openResponse(transport, request, new SystemTimers());
  mkdirSync(dirname(file), { recursive: true });
  await pipeline(response.body, createWriteStream(file));
}
