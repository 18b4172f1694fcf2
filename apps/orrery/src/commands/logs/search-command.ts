import { UsageError } from '@orrery/cluster/basics';
import { type LogLine, type LogQuery, unavailableText } from '@orrery/log-search';
import { plain, visibleText } from '@orrery/runtime';
import { followAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { AdminError, pathOf } from '../../channels/admin/verb-requests.ts';
import type { Values } from '../../command-line/command.ts';
import type { Following } from '../../command-line/follow-flags.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { logText, readLogLine } from '../../launcher/logs/log-line.ts';
import type { Paint, Terminal } from '../../terminal/terminal.ts';
import { checkService } from './logs-command.ts';
import type { searchFlags } from './search-flags.ts';

/** The search travels in a URL, of which Node takes 16 KiB. */
const requestLengthMax = 12_000;

/** Prints the matching lines of a running cluster's log collectors. Following ends when the cluster does. */
export async function searchLogs(
  cluster: Cluster,
  service: string | undefined,
  values: Values<typeof searchFlags>,
  { follow, tail }: Following,
  terminal: Terminal,
): Promise<void> {
  const { pods, namespace, selector: labelSelector, pod, container, node, search: text, regex, since, until } = values;
  if (follow && until) throw new UsageError('--until and --follow exclude each other');
  const filters = { service, namespace, labelSelector, pod, container, node, text, regex, since, until };
  const query: LogQuery = { ...filters, origin: pods ? 'pods' : undefined, limit: tail };
  const request = ['logs', { query, follow }] as const;
  if (pathOf(request).length > requestLengthMax) throw new UsageError('the search is too long');

  let [warnings, isFirst] = [[] as string[], true];
  for await (const page of followAdmin(cluster.adminSocket, request)) {
    if ('invalid' in page) throw new UsageError(page.invalid);
    if (isFirst && service !== undefined && page.lines.length === 0) await checkService(service, new Set(), cluster);
    const problems = unavailableText(page.unavailable);
    if (!follow && problems.length > 0 && page.unavailable.length === page.nodes)
      throw new AdminError(`${problems.join('; ')}; orrery status shows the services`);
    if (page.hasMore && !isFirst) terminal.warn('some lines were evicted before they could be printed');
    for (const line of page.lines) terminal.result(line, lineText(line, terminal.paint));
    if (page.hasMore && !follow) terminal.warn(`these are the last ${page.lines.length} lines; see --tail and --until`);
    for (const problem of problems) if (!warnings.includes(problem)) terminal.warn(problem);
    if (warnings.length > 0 && problems.length === 0) terminal.warn('all nodes respond again');
    [warnings, isFirst] = [problems, false];
  }
}

/** `05:01:51.123 default/web-1/main listening`. Further lines of a message are indented, so that none passes for another pod's. */
function lineText({ time, service, namespace, pod, container, message }: LogLine, paint: Paint): string {
  if (service !== undefined) return logText({ ...readLogLine(message, service), time }, paint);
  const lines = message.split('\n').map(visibleText);
  const source = paint('bold', plain(`${namespace}/${pod}/${container}`));
  return `${paint('dim', plain(time).slice(11, 23))} ${source} ${lines.join('\n    ')}`;
}
