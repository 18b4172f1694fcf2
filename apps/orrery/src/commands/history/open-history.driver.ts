import { existsSync } from 'node:fs';
import { Subjects } from '@orrery/bus';
import { clusterName, UsageError } from '@orrery/cluster/basics';
import type { ApiOptions } from '@orrery/cluster/runtime-config';
import {
  type History,
  HistoryError,
  type OperationLog,
  openRecording,
  RemoteHistory,
  RemoteOperationLog,
} from '@orrery/history';
import type { Logger } from '@orrery/runtime';
import { askAdmin, isRunning } from '../../channels/admin/admin-socket.driver.ts';
import { historyRelay } from '../../channels/admin/history-relay.ts';
import type { Call } from '../../command-line/command.ts';
import { type Cluster, chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { lastOptions, readRecord } from '../../data-directory/record-file.driver.ts';
import { lastSpec } from '../../data-directory/stored-spec.driver.ts';
import { queryTimeoutMs } from '../../launcher/verbs/relay-query.ts';
import { quoted } from '../../terminal/quoted.ts';
import type { sourceFlags } from './history-commands.ts';

/** A history, and what is known about its cluster. */
export interface HistorySource {
  readonly history: History;
  /** The cluster runs, so the history reaches the present. */
  readonly isLive: boolean;
  /** As of the cluster's last start; unknown for a file. */
  readonly api?: ApiOptions;
  readonly encryptionPath?: string | undefined;
}

/** Longer than the launcher waits for the recorder. */
const launcherTimeoutMs = queryTimeoutMs + 5_000;

/** The history that a command line means: a file, a running cluster's recorder, or a stopped one's directory. Throws `UsageError` and `HistoryError`. */
export async function openHistory({ values, terminal }: Call<typeof sourceFlags>): Promise<HistorySource> {
  if (values.file !== undefined) {
    if (values.name !== undefined || values.data !== undefined) {
      throw new UsageError('choose either a recording with --file, or a cluster with --name or --data');
    }
    return { history: await openRecording(values.file), isLive: false };
  }
  const cluster = chosenCluster(values);
  const isLive = await isRunning(cluster.adminSocket);
  const history = isLive ? historyThroughLauncher(cluster) : await ofStopped(cluster);
  if (!isLive) terminal.warn(`reading the history of the stopped cluster in ${cluster.root}`);
  const options = lastOptions(cluster);
  const spec = options ? (await lastSpec(cluster, options)).spec : {};
  const { runtimeConfig, kubernetesVersion, featureGates, encryptionProviderConfig: file } = spec;
  const encryptionPath = typeof file === 'string' ? file : undefined;
  return { history, isLive, api: { runtimeConfig, kubernetesVersion, featureGates }, encryptionPath };
}

/** Each server records its own history. */
function recorderOf({ root }: Cluster): string {
  return `recorder-${readRecord(root).server?.number ?? 1}`;
}

function ofStopped(cluster: Cluster): Promise<History> {
  const recorder = recorderOf(cluster);
  if (existsSync(cluster.service(recorder))) return openRecording(cluster.service(recorder));
  const problem = lastOptions(cluster)
    ? `the cluster in ${cluster.root} has no history: it ran without the recorder`
    : `there is no cluster in ${cluster.root}; orrery list shows the clusters, and --file reads a saved recording`;
  throw new HistoryError('unavailable', problem);
}

/** Of a running cluster. */
export function historyThroughLauncher(cluster: Cluster): History {
  return new RemoteHistory(launcherRelay(cluster), new Subjects(clusterName));
}

/** The launcher records them itself, so the recorder and NATS may be down. */
export function operationsThroughLauncher(cluster: Cluster, logger: Logger): OperationLog {
  return new RemoteOperationLog(launcherRelay(cluster), new Subjects(clusterName), logger);
}

function launcherRelay(cluster: Cluster) {
  const failure = async (problem: string) => new HistoryError('unavailable', await explanation(cluster, problem));
  return historyRelay(cluster.adminSocket, launcherTimeoutMs, failure);
}

/** What is on disk is not read unasked: its end would pass for the present. */
async function explanation(cluster: Cluster, problem: string): Promise<string> {
  const units = await askAdmin(cluster.adminSocket, ['status'], launcherTimeoutMs);
  const recorder = recorderOf(cluster);
  const state = units.some(({ service }) => service === 'recorder')
    ? `the recorder ${problem}; see orrery status, or start it with orrery start ${recorder}`
    : 'the cluster runs without the recorder; restart it without "--without recorder" to record its history';
  const directory = cluster.service(recorder);
  return existsSync(directory) ? `${state}\nTo read what it recorded earlier: --file ${quoted(directory)}` : state;
}
