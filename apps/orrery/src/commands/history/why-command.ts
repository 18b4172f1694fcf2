import { UsageError } from '@orrery/cluster/basics';
import {
  diagnoseCluster,
  findSuspects,
  objectReport,
  objectReportText,
  problemReport,
  suspectLines,
} from '@orrery/diagnosis';
import { HistoryError, UnknownObjectError } from '@orrery/history';
import { consumerStatus } from '../../channels/admin/consumer-status.ts';
import type { Call } from '../../command-line/command.ts';
import { listed, oneOf } from '../../command-line/option-values.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { logReader } from '../../launcher/live-diagnosis.ts';
import { consumerTable } from '../events/consumer-table.ts';
import type { whyFlags } from './history-commands.ts';
import { serviceHealth, warnWithoutHistory } from './service-health.ts';
import { withHistory } from './with-history.ts';

/** `orrery why`. */
export async function printWhy(call: Call<typeof whyFlags>): Promise<void> {
  const { values, operands, terminal } = call;
  const [object, field] = objectAndField(operands);
  const failing = listed(values['fail-on'] ?? '').map((kind) =>
    oneOf('fail-on', kind, ['problems', 'suspects'] as const),
  );
  const listsSuspects = values.suspects || failing.includes('suspects');
  if (object !== undefined && listsSuspects)
    throw new UsageError("suspects are listed for a cluster or a namespace; an object's are among its notes");
  const isOfNow = values.file === undefined && values.at === 'now';
  // What is wrong with the command line or the data directory is for the history to report.
  const examined = (async () => (isOfNow ? serviceHealth(chosenCluster(values)) : undefined))().catch(() => undefined);
  const reached = Promise.withResolvers<void>();
  const printed = withHistory(call, async ({ history, nowMs, revisionOf }) => {
    const isPresent = nowMs !== undefined && values.at === 'now';
    const at = await revisionOf(values.at);
    reached.resolve();
    const health = await examined;
    if (isPresent && !health) terminal.warn("the services' health was not checked; try orrery status");
    const { lines = [], count = 0, notes = [], unhealthy = [], stoppedServices } = health ?? {};
    const logs = isPresent && logReader(chosenCluster(values).kubeconfig);
    const present = logs && { nowMs, logs, ...(stoppedServices && { stoppedServices }) };
    const source = { history, at, ...present };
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
      const { text, ...report } = await problemReport(cluster, namespace, scope, lines, count);
      const suspects = findSuspects(cluster.view, ({ metadata }) => !namespace || metadata.namespace === namespace);
      const events = consumers.length + problems.length > 0 ? { consumers, problems } : undefined;
      const unhealthyServices = unhealthy.length > 0 ? unhealthy : undefined;
      const serviceProblems = health?.problems.length ? health.problems : undefined;
      const result = { revision: source.at, ...report, suspects, events, unhealthyServices, serviceProblems };
      if (failing.some((kind) => result[kind].length > 0)) process.exitCode = 1;
      return terminal.result(
        result,
        [...eventLines, text, ...notes].join('\n'),
        ...suspectLines(suspects, listsSuspects),
      );
    }
    const report = await objectReport(source, { object, namespace: values.namespace ?? 'default', field }).catch(
      (error: unknown) => {
        throw isPresent && error instanceof UnknownObjectError ? notFound(error) : error;
      },
    );
    if (failing.length > 0 && report.diagnosis?.health === 'problem') process.exitCode = 1;
    terminal.result(report, objectReportText(report, terminal.paint));
    for (const line of lines.filter(Boolean)) terminal.warn(line);
  });
  // Handled below.
  printed.catch(() => undefined);
  await warnWithoutHistory(examined, Promise.race([reached.promise, printed]), terminal);
  return printed;
}

/** The user of a running cluster thinks of its objects, and not of its recording. */
function notFound({ ref: { resource, namespace, name }, suggestion }: UnknownObjectError): HistoryError {
  const advice = suggestion || `; kubectl get ${resource}${namespace && ' -A'} lists them`;
  return new HistoryError(
    'not-recorded',
    `${resource} "${name}" not found${namespace && ` in namespace ${namespace}`}${advice}`,
  );
}

/** As for kubectl, `pod web` means `pod/web`. */
function objectAndField(operands: readonly string[]): readonly string[] {
  const [kind = '', name, ...rest] = operands;
  if (name !== undefined && !kind.includes('/')) return [`${kind}/${name}`, ...rest];
  if (rest.length > 0) throw new UsageError('why takes one object, and at most one field');
  return operands;
}
