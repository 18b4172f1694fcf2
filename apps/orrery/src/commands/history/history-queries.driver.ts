import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import { diff, diffText, resolveKind, resolveSince, saveRecording } from '@orrery/history';
import { formatTime, plain } from '@orrery/runtime';
import type { Call } from '../../command-line/command.ts';
import type { diffFlags, sourceFlags } from './history-commands.ts';
import { openHistory } from './open-history.driver.ts';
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

/** `orrery recording save`. Nothing is decrypted for it. */
export async function save(call: Call<typeof sourceFlags>, keepEnv: boolean): Promise<void> {
  const [file = ''] = call.operands;
  if (!existsSync(dirname(file))) throw new UsageError(`cannot write ${file}: there is no directory ${dirname(file)}`);
  const span = await saveRecording((await openHistory(call)).history, file, { keepEnv });
  const { first, last } = span;
  const times = `${formatTime(first.timeMs)} to ${formatTime(last.timeMs)}`;
  call.terminal.result(
    { file, ...span },
    `Saved revisions ${first.revision} to ${last.revision} (${times}) in ${plain(file)}`,
  );
}
