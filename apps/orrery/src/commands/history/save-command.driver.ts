import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import { saveRecording } from '@orrery/history';
import { formatTime, plain } from '@orrery/runtime';
import type { Call } from '../../command-line/command.ts';
import type { sourceFlags } from './history-flags.ts';
import { openHistory } from './open-history.driver.ts';

/** `orrery recording save`. Nothing is decrypted for it. */
export async function save(call: Call<typeof sourceFlags>): Promise<void> {
  const [file = ''] = call.operands;
  if (!existsSync(dirname(file))) throw new UsageError(`cannot write ${file}: there is no directory ${dirname(file)}`);
  const span = await saveRecording((await openHistory(call)).history, file);
  const { first, last } = span;
  const times = `${formatTime(first.timeMs)} to ${formatTime(last.timeMs)}`;
  call.terminal.result(
    { file, ...span },
    `Saved revisions ${first.revision} to ${last.revision} (${times}) in ${plain(file)}`,
  );
}
