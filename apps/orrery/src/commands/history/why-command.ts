import { type UnitStatus, UsageError } from '@orrery/cluster/basics';
import {
  diagnoseCluster,
  findSuspects,
  objectReport,
  objectReportText,
  problemReport,
  stoppedUnits,
  suspectLines,
} from '@orrery/diagnosis';
import { HistoryError, UnknownObjectError } from '@orrery/history';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { ClusterHosts } from '../../channels/hosts/cluster-hosts.driver.ts';
import { surveyHosts } from '../../channels/hosts/host-survey.ts';
import type { Call } from '../../command-line/command.ts';
import { listed, oneOf } from '../../command-line/option-values.ts';
import { fullDisks } from '../../data-directory/free-space.driver.ts';
import { type Cluster, chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { logReader } from '../../launcher/live-diagnosis.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { consumerStatus, consumerTable } from '../events/consumer-status.ts';
import { clusterStatus, unhealthySentence } from '../status/status-table.ts';
import type { whyFlags } from './history-commands.ts';
import { withHistory } from './with-history.ts';

const statusTimeoutMs = 3_000;

/** `orrery why`. */
export function printWhy(call: Call<typeof whyFlags>): Promise<void> {
  const { values, operands, terminal } = call;
  const [object, field] = objectAndField(operands);
  const failing = listed(values['fail-on'] ?? '').map((kind) =>
    oneOf('fail-on', kind, ['problems', 'suspects'] as const),
  );
  const listsSuspects = values.suspects || failing.includes('suspects');
  if (object !== undefined && listsSuspects)
    throw new UsageError("suspects are listed for a cluster or a namespace; an object's are among its notes");
  return withHistory(call, async ({ history, nowMs, revisionOf }) => {
    const isPresent = nowMs !== undefined && values.at === 'now';
    const units = isPresent ? await unitsOf(chosenCluster(values), terminal) : undefined;
    const present = isPresent && { nowMs, ...(await liveEvidence(chosenCluster(values), units?.judged)) };
    const unhealthy = units?.all.filter(({ healthy }) => !healthy);
    const sentences = unhealthy?.map(unhealthySentence) ?? [];
    const source = { history, at: await revisionOf(values.at), ...present };
    if (object === undefined) {
      const { namespace } = values;
      const surveyed = isPresent && !namespace ? consumerStatus(chosenCluster(values).adminSocket) : undefined;
      const cluster = await diagnoseCluster(source);
      const { consumers = [], problems = [] } = (await surveyed) ?? {};
      const behind = consumers.filter((one) => one.backlog > 0 || one.problems.length > 0);
      const eventLines = [
        ...(behind.length > 0 ? [consumerTable(behind, terminal.paint), ''] : []),
        ...(problems.length > 0 ? [...problems, ''] : []),
      ];
      const scope = eventLines.length > 0 ? ' in Kubernetes objects' : '';
      const { text, ...report } = await problemReport(cluster, namespace, scope, sentences);
      const suspects = findSuspects(cluster.view, ({ metadata }) => !namespace || metadata.namespace === namespace);
      const events = consumers.length + problems.length > 0 ? { consumers, problems } : undefined;
      const unhealthyServices = unhealthy?.length
        ? unhealthy.map(({ service, instance, state, message }) => ({ service, instance, state, message }))
        : undefined;
      const result = { revision: source.at, ...report, suspects, events, unhealthyServices };
      if (failing.some((kind) => result[kind].length > 0)) process.exitCode = 1;
      return terminal.result(result, [...eventLines, text].join('\n'), ...suspectLines(suspects, listsSuspects));
    }
    const report = await objectReport(source, { object, namespace: values.namespace ?? 'default', field }).catch(
      (error: unknown) => {
        throw isPresent && error instanceof UnknownObjectError ? notFound(error) : error;
      },
    );
    if (failing.length > 0 && report.diagnosis?.health === 'problem') process.exitCode = 1;
    terminal.result(report, objectReportText(report, terminal.paint));
    for (const sentence of sentences) terminal.warn(sentence);
  });
}

/** The user of a running cluster thinks of its objects, and not of its recording. */
function notFound({ ref: { resource, namespace, name }, suggestion }: UnknownObjectError): HistoryError {
  const advice = suggestion || `; kubectl get ${resource}${namespace && ' -A'} lists them`;
  return new HistoryError(
    'not-recorded',
    `${resource} "${name}" not found${namespace && ` in namespace ${namespace}`}${advice}`,
  );
}

async function unitsOf({ adminSocket, root }: Cluster, terminal: Terminal) {
  const hosts = new ClusterHosts(root);
  const surveyed = surveyHosts(hosts.others());
  const units = await askAdmin(adminSocket, ['status'], statusTimeoutMs).catch(() => undefined);
  if (!units) terminal.warn("the launcher did not respond, so the services' health was not checked; try orrery status");
  return units && clusterStatus(hosts, [...units, ...fullDisks(root)], await surveyed);
}

/** The services' mirror pods lag, and ephemeral clusters have none. They are used if the launcher is slow. */
async function liveEvidence({ kubeconfig }: Cluster, all: readonly UnitStatus[] | undefined) {
  const logs = logReader(kubeconfig);
  if (!all) return { logs };
  const stopped = new Set(all.filter(({ state }) => state === 'stopped').map(({ instance }) => instance));
  const units = () =>
    all.filter(({ service }) => service !== 'host').map(({ instance, service }) => ({ unit: instance, service }));
  return {
    logs,
    stoppedServices: await stoppedUnits({ units, isRunning: (unit) => !stopped.has(unit) }, { isTest: false }),
  };
}

/** As for kubectl, `pod web` means `pod/web`. */
function objectAndField(operands: readonly string[]): readonly string[] {
  const [kind = '', name, ...rest] = operands;
  if (name !== undefined && !kind.includes('/')) return [`${kind}/${name}`, ...rest];
  if (rest.length > 0) throw new UsageError('why takes one object, and at most one field');
  return operands;
}
