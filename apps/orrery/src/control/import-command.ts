import { featureGateWarnings } from '@orrery/api/basics';
import { HttpApiClient, readKubeconfigFile } from '@orrery/client';
import { UsageError } from '@orrery/cluster/basics';
import { readDumpPath } from '@orrery/cluster/manifests';
import { listCluster, planImport } from '@orrery/control/import';
import { DeadlineExceededError, SystemTimers, unlessAborted, withDeadline } from '@orrery/runtime';
import { WaitTimeoutError } from '../admin/wait-timeout.ts';
import { recorderOptions } from '../cluster-options/history-options.ts';
import { releaseOptions } from '../cluster-options/release-options.ts';
import type { Call } from '../command-line/command.ts';
import { timeoutOf } from '../command-line/timeout-flag.ts';
import type { Terminal } from '../terminal/terminal.ts';
import type { importFlags } from './control-flags.ts';
import { newNamedCluster, startCopy } from './start-copy.driver.ts';
import { withProgress } from './with-progress.ts';

/** Starts a named cluster with the objects of a dump or of a running cluster, and reports how it differs. */
export async function importCluster({ values, operands, terminal }: Call<typeof importFlags>): Promise<void> {
  const [name, ...files] = operands;
  const { kubeconfig, context, partial, 'keep-secrets': keepSecrets, 'keep-webhooks': keepWebhooks } = values;
  if ((kubeconfig === undefined) === (files.length === 0))
    throw new UsageError('give either files or --kubeconfig after the name of the new cluster');
  if (context !== undefined && kubeconfig === undefined) throw new UsageError('--context needs --kubeconfig');
  const release = releaseOptions(values);
  for (const warning of featureGateWarnings(release)) terminal.warn(warning);
  const timeoutMs = timeoutOf(values);
  const target = newNamedCluster(name);
  const { sources, skipped } =
    kubeconfig === undefined
      ? { sources: files.flatMap(readDumpPath), skipped: [] }
      : await readCluster(kubeconfig, context, timeoutMs, terminal);
  if (skipped.length > 0) terminal.warn(`not read, because forbidden or not served by a CRD: ${skipped.join(', ')}`);
  const { snapshot, report } = planImport(sources, { ...release, partial, keepSecrets, keepWebhooks });
  const options = { ...release, imported: true, addOns: true, recorder: recorderOptions(undefined, undefined) };
  const subject = kubeconfig === undefined ? files.join(', ') : `the cluster of ${context ?? kubeconfig}`;
  const origin = { kind: 'import', user: 'kubernetes-admin', subject };
  const { value, lines } = await startCopy(target, { ...snapshot, origin }, options, timeoutMs, terminal);
  terminal.result(
    { ...value, report: { ...report, skipped } },
    `imported ${report.nodes} nodes and ${report.pods} pods`,
    ...Object.entries(report.changes).map(([change, count]) => `  ${change}: ${count}`),
    ...lines,
  );
}

async function readCluster(kubeconfig: string, context: string | undefined, timeoutMs: number, terminal: Terminal) {
  const timers = new SystemTimers();
  const api = new HttpApiClient(readKubeconfigFile(kubeconfig, context), timers);
  let awaited = "the cluster's API discovery";
  const listing = listCluster(api, (resource) => {
    awaited = `the list of ${resource}`;
  });
  const inTime = withDeadline(timers, timeoutMs, (signal) => unlessAborted(listing, signal));
  try {
    return await withProgress(terminal, async () => `waiting for ${awaited}`, inTime);
  } catch (error) {
    throw error instanceof DeadlineExceededError ? new WaitTimeoutError(awaited, timeoutMs, []) : error;
  } finally {
    api.close();
  }
}
