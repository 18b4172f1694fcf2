import { diff, diffText, resolveKind, resolveSince } from '@orrery/history';
import type { Call } from '../../command-line/command.ts';
import type { diffFlags } from './history-flags.ts';
import { withHistory } from './with-history.ts';

/** `orrery diff`. */
export function printDiff(call: Call<typeof diffFlags>): Promise<void> {
  const { values, operands, terminal } = call;
  const [fromWhen = '', toWhen = 'now'] = operands;
  return withHistory(call, async ({ history, nowMs, revisionOf }) => {
    const warn = (start: string) =>
      terminal.warn(`the recording is shorter than that: comparing from its start, ${start}`);
    const [from, to] = [await resolveSince(history, fromWhen, nowMs, warn), await revisionOf(toWhen)];
    const kind = values.kind === undefined ? undefined : await resolveKind(history, values.kind, to);
    const changes = await diff(history, from, to, {
      ...(kind && { group: kind.group, resource: kind.resource }),
      // As for kubectl, a namespace means nothing to a cluster-scoped kind.
      ...(values.namespace !== undefined && kind?.namespaced !== false && { namespace: values.namespace }),
      ...(values.all && { all: true }),
    });
    terminal.result(changes, diffText(changes, terminal.paint));
  });
}
