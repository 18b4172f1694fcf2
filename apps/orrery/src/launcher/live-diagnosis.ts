import { type DynamicClient, HttpsTransport, readKubeconfigFile } from '@orrery/client';
import { diagnoseCluster, type LogReader, type ProblemReport, podLogReader, problemReport } from '@orrery/diagnosis';
import { type History, HistoryError } from '@orrery/history';

interface LiveCluster {
  readonly history: History;
  readonly api: DynamicClient;
  readonly nowMs: number;
  /** A path. Without it there are no log lines. */
  readonly kubeconfig?: string | undefined;
  readonly stoppedServices?: readonly string[];
}

/** From the history, or without a recorder from the API's lists. */
export async function liveProblems(
  { history, api, kubeconfig, ...rest }: LiveCluster,
  namespace?: string,
): Promise<ProblemReport> {
  const known = { ...rest, logs: kubeconfig === undefined ? undefined : logReader(kubeconfig) };
  const cluster = await diagnoseCluster({ ...known, history }).catch((error: unknown) => {
    if (error instanceof HistoryError) return diagnoseCluster({ ...known, api });
    throw error;
  });
  return problemReport(cluster, namespace);
}

/** Reads `pods/log` with the kubeconfig at that path. */
export function logReader(kubeconfig: string): LogReader {
  return async (source) => {
    const transport = new HttpsTransport(readKubeconfigFile(kubeconfig));
    try {
      return await podLogReader(transport)(source);
    } finally {
      transport.close();
    }
  };
}
