import type { ApiOptions } from '@orrery/cluster/runtime-config';
import { type History, resolveMoment } from '@orrery/history';
import { errorMessage, type Host, MemoryLogger, systemHost } from '@orrery/runtime';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { responseTimeoutMs } from '../../channels/admin/wait-timeout.ts';
import type { Call } from '../../command-line/command.ts';
import { type Cluster, chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import type { readFlags } from './history-commands.ts';
import { type HistorySource, openHistory } from './open-history.driver.ts';

/** A history as the commands read it. */
export interface OpenHistory {
  /** Decrypted, as far as there are keys. */
  readonly history: History;
  readonly api: ApiOptions | undefined;
  readonly host: Host;
  /** The cluster's time; `undefined` unless it runs. */
  readonly nowMs: number | undefined;
  /** Durations count back from now while the cluster runs, otherwise from the end of the recording. */
  revisionOf(when: string): Promise<number>;
}

const loggedMax = 100;

/** Does `work` on the history that the command line means. Throws `UsageError` and `HistoryError`. */
export async function withHistory<T>(
  call: Call<typeof readFlags>,
  work: (open: OpenHistory) => Promise<T>,
): Promise<T> {
  const source = await openHistory(call);
  const { history, isLive, api } = source;
  // Clients get errors in their responses; the terminal is theirs.
  const host = systemHost({ dataFolder: '.', logger: new MemoryLogger([], {}, loggedMax) });
  const nowMs = isLive ? await clusterNow(chosenCluster(call.values)) : undefined;
  const revisionOf = (when: string) => resolveMoment(history, when, nowMs);
  const decrypted = await decrypt(call, source, host);
  try {
    return await work({ history: decrypted ?? history, api, host, nowMs, revisionOf });
  } finally {
    await decrypted?.close();
  }
}

/** The cluster's own configuration may have been moved since: then everything else can still be read. */
async function decrypt({ values, terminal }: Call<typeof readFlags>, source: HistorySource, host: Host) {
  const given = values['encryption-provider-config'];
  const path = given ?? source.encryptionPath;
  if (path === undefined) return undefined;
  const { decryptHistory } = await import('@orrery/apiserver');
  return decryptHistory(source.history, path, host).catch((error: unknown) => {
    if (given !== undefined) throw error;
    terminal.warn(`encrypted objects cannot be read without --encryption-provider-config: ${errorMessage(error)}`);
    return undefined;
  });
}

/** The time of a running cluster. */
export function clusterNow({ adminSocket }: Cluster): Promise<number> {
  return askAdmin(adminSocket, ['now'], responseTimeoutMs);
}
