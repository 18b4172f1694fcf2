import { Subjects } from '@orrery/bus';
import { HttpApiClient, readKubeconfigFile } from '@orrery/client';
import { type ClusterLayout, clusterName } from '@orrery/cluster/basics';
import { type ServiceProblem, webhookProblems } from '@orrery/diagnosis';
import { RemoteHistory } from '@orrery/history';
import { errorMessage, type Milliseconds, SystemTimers } from '@orrery/runtime';
import { askAdmin } from '../admin/admin-socket.driver.ts';
import { historyRelay } from '../admin/history-relay.ts';

const timeoutMs: Milliseconds = 8_000;

/** The webhooks of a running cluster that make requests fail. It needs no recorder. Throws if it could not check in time. */
export async function blockingWebhooks(cluster: ClusterLayout): Promise<ServiceProblem[]> {
  const timers = new SystemTimers();
  const api = new HttpApiClient(readKubeconfigFile(cluster.kubeconfig), timers, { attemptsMax: 1 });
  const late = Promise.withResolvers<never>();
  const timer = timers.after(timeoutMs, () => late.reject(new Error(`no response within ${timeoutMs / 1_000} s`)));
  const relay = historyRelay(cluster.adminSocket, timeoutMs, (problem) => new Error(`the recorder ${problem}`));
  const requestLogs = () => new RemoteHistory(relay, new Subjects(clusterName)).requestLogs();
  const checked = askAdmin(cluster.adminSocket, ['now'], timeoutMs).then((nowMs) =>
    webhookProblems({ api, nowMs, requestLogs }),
  );
  try {
    return await Promise.race([checked, late.promise]);
  } catch (cause) {
    throw new Error(`The webhooks were not checked: ${errorMessage(cause)}`, { cause });
  } finally {
    timer.cancel();
    api.close();
  }
}
