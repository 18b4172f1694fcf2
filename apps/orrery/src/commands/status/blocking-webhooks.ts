import { HttpApiClient, readKubeconfigFile } from '@orrery/client';
import { type ServiceProblem, webhookProblems } from '@orrery/diagnosis';
import { errorMessage, type Milliseconds, SystemTimers } from '@orrery/runtime';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { historyThroughLauncher } from '../history/open-history.driver.ts';

const timeoutMs: Milliseconds = 8_000;

/** The webhooks of a running cluster that make requests fail. It needs no recorder. Throws if it could not check in time. */
export async function blockingWebhooks(cluster: Cluster): Promise<ServiceProblem[]> {
  const timers = new SystemTimers();
  const api = new HttpApiClient(readKubeconfigFile(cluster.kubeconfig), timers, { attemptsMax: 1 });
  const late = Promise.withResolvers<never>();
  const timer = timers.after(timeoutMs, () => late.reject(new Error(`no response within ${timeoutMs / 1_000} s`)));
  const requestLogs = async () => (await historyThroughLauncher(cluster, timeoutMs).requestLogs?.()) ?? [];
  const checked = askAdmin(cluster.adminSocket, ['now'], timeoutMs).then((nowMs) =>
    webhookProblems({ api, nowMs, requestLogs }),
  );
  try {
    return await Promise.race([checked, late.promise]);
  } catch (cause) {
    throw new Error(`the webhooks were not checked: ${errorMessage(cause)}`, { cause });
  } finally {
    timer.cancel();
    api.close();
  }
}
