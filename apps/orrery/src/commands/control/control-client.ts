import { ApiError } from '@orrery/api/objects';
import { type ControlResource, controlGroup, controlKinds, controlVersion } from '@orrery/api/simulation';
import { HttpsTransport, openResponse, readKubeconfigFile, wholeAnswer } from '@orrery/client/https';
import { UsageError } from '@orrery/cluster/basics';
import { SystemTimers } from '@orrery/runtime';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { responseTimeoutMs } from '../../channels/admin/wait-timeout.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { withProgress } from '../../terminal/with-progress.ts';

export interface ControlObject {
  readonly metadata: { readonly name: string };
  readonly spec?: { readonly paused?: boolean };
  readonly status?: Readonly<Record<string, string | number | boolean | string[]>>;
  readonly items?: readonly ControlObject[];
}

/** An advance sends nothing until it is done; Ctrl-C ends it. */
const silenceMaxMs = 24 * 3_600_000;

/** As `sendControl`, for a request that may take long, or wait for one that does. */
export function runControl(terminal: Terminal, ...request: Parameters<typeof sendControl>): Promise<ControlObject> {
  const describe = async () =>
    (await sendControl(request[0], 'GET', 'clocks', { name: 'cluster' })).status?.operation?.toString();
  return withProgress(terminal, describe, sendControl(...request));
}

/** One request to a running cluster's control API, as its admin. Throws `ApiError`, `UsageError` and `NotRunningError`. */
export async function sendControl(
  cluster: Cluster,
  method: 'GET' | 'POST' | 'PUT' | 'DELETE',
  resource: ControlResource,
  { name = '', spec }: { readonly name?: string; readonly spec?: object } = {},
): Promise<ControlObject> {
  await askAdmin(cluster.adminSocket, ['protocol-version'], responseTimeoutMs);
  const apiVersion = `${controlGroup}/${controlVersion}`;
  const path = `/apis/${apiVersion}/${resource}${method === 'POST' || name === '' ? '' : `/${encodeURIComponent(name)}`}`;
  const object = { apiVersion, kind: controlKinds[resource].kind, metadata: { name }, spec };
  const body = Buffer.from(spec ? JSON.stringify(object) : '');
  const transport = new HttpsTransport(readKubeconfigFile(cluster.kubeconfig));
  try {
    const request = { method, path, contentType: 'application/json', body };
    const response = await wholeAnswer(await openResponse(transport, request, new SystemTimers(), { silenceMaxMs }));
    return JSON.parse(Buffer.from(response.body).toString());
  } catch (error) {
    if (error instanceof ApiError && error.status.code === 404 && !error.status.details?.name)
      throw new UsageError('this cluster does not serve the control API; start it with --control-api on');
    throw error;
  } finally {
    transport.close();
  }
}

/** Prints the warnings and notices in an operation's status. */
export function printRemarks(terminal: Terminal, status: Readonly<Record<string, unknown>> = {}): void {
  for (const remark of [status.warnings ?? [], status.notices ?? []].flat()) terminal.warn(String(remark));
}
