import { randomBytes } from 'node:crypto';
import { readFileSync, readlinkSync } from 'node:fs';
import { Node } from '@orrery/api/objects';
import { type ApiClient, HttpApiClient, readKubeconfigFile } from '@orrery/client';
import { clusterCidr } from '@orrery/cluster';
import { processFacts, UsageError } from '@orrery/cluster/basics';
import { SystemTimers, type Timers, unlessAborted, withDeadline } from '@orrery/runtime';
import { isRunning, NotRunningError } from '../../../channels/admin/admin-socket.driver.ts';
import type { Call } from '../../../command-line/command.ts';
import { chosenCluster } from '../../../data-directory/known-clusters.driver.ts';
import { lastOptions } from '../../../data-directory/record-file.driver.ts';
import { interruptible } from '../../../terminal/interruption.driver.ts';
import { CommandError } from '../../../terminal/terminal.ts';
import type { CheckResult } from './check-result.ts';
import { chooseNodes, internalIps } from './choose-nodes.ts';
import { clusterReport, reportLines } from './cluster-report.ts';
import { ClusterTest, requestProblem, requestTimeoutMs } from './cluster-test.ts';
import type { RunOwner } from './run-namespaces.ts';

/** Tests the running cluster's network with short-lived pods. The exit code is 1 if a check fails, or if none could run. */
export async function testCluster({ values, terminal }: Call): Promise<void> {
  const cluster = chosenCluster(values);
  if (!(await isRunning(cluster.adminSocket)))
    throw new NotRunningError(`no cluster is running in ${cluster.root}; orrery up starts it`);
  const options = lastOptions(cluster);
  const { joined, spec } = options ?? {};
  if (joined) throw new UsageError('this host is a worker; run orrery doctor --cluster on a server');
  const timers = new SystemTimers();
  const api = new HttpApiClient(readKubeconfigFile(cluster.kubeconfig), timers, { environment: {} });
  try {
    const nodes = await listNodes(api, timers);
    const { chosen, results } = chooseNodes(nodes);
    if (chosen.length > 0) {
      const test = new ClusterTest({
        api,
        timers,
        namespace: `orrery-doctor-${randomBytes(4).toString('hex')}`,
        owner: thisProcess(),
        isRunning: (processId) => processFacts(processId) !== undefined,
        nodes,
        spansHosts: spec?.nodeIps !== undefined,
        without: spec?.without ?? [],
        onProgress: (text) => terminal.progress(text),
      });
      results.push(...(await runAndRemove(test, chosen).finally(() => terminal.progress(''))));
    }
    const nodeIps = nodes.flatMap(internalIps).filter((ip) => /^[\d.]+$/.test(ip));
    const report = clusterReport(results, { podCidr: clusterCidr, nodeIps, options });
    terminal.result(report, ...reportLines(report, terminal.paint));
    if (!report.ok) process.exitCode = 1;
  } finally {
    api.close();
  }
}

async function listNodes(api: ApiClient, timers: Timers): Promise<readonly Node[]> {
  try {
    return (await withDeadline(timers, requestTimeoutMs, (signal) => unlessAborted(api.list(Node), signal))).items;
  } catch (error) {
    throw new CommandError(`nothing was tested: ${requestProblem(error)}; see orrery status`);
  }
}

async function runAndRemove(test: ClusterTest, nodeNames: readonly string[]): Promise<CheckResult[]> {
  const wasInterrupted = await interruptible(async (signal) => {
    // It rejects only when interrupted.
    await test.run(nodeNames, signal).catch(() => undefined);
    await test.remove();
    return signal.aborted;
  });
  if (!wasInterrupted) return test.results;
  const removal = test.results.at(-1);
  throw new CommandError(`interrupted; ${removal?.state === 'failed' ? removal.detail : 'the test objects are gone'}`);
}

/** Real containers run only on Linux. */
function thisProcess(): RunOwner {
  const bootId = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  return { host: `${bootId} ${readlinkSync('/proc/self/ns/pid')}`, processId: process.pid };
}
