import type { ConsumerReport } from '@orrery/bus';
import { errorMessage, plain } from '@orrery/runtime';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { UnknownVerbError } from '../../channels/admin/verb-requests.ts';
import { table } from '../../terminal/table.ts';
import type { Paint } from '../../terminal/terminal.ts';

const timeoutMs = 8_000;

/** The consumers of the users' events, and sentences on what needs attention. Never rejects. */
export async function consumerStatus(
  adminSocket: string,
): Promise<{ consumers: readonly ConsumerReport[]; problems: string[]; isUnreadable: boolean }> {
  try {
    const survey = () => askAdmin(adminSocket, ['event-survey'], timeoutMs);
    // NATS drops a request during an election.
    const { consumers, unreadable } = await survey().then((first) => (first.unreadable.length > 0 ? survey() : first));
    const problems = [...unreadable.map(({ text }) => text), ...consumers.flatMap((one) => one.problems)];
    return { consumers, problems: problems.map((text) => plain(text)), isUnreadable: unreadable.length > 0 };
  } catch (error) {
    const problems = error instanceof UnknownVerbError ? [] : [`Events were not checked: ${errorMessage(error)}.`];
    return { consumers: [], problems, isUnreadable: false };
  }
}

export function consumerTable(consumers: readonly ConsumerReport[], paint: Paint): string {
  const rows = consumers.map(({ service, stream, state, backlog, deadLetters, handler }) =>
    [service, stream, state, backlog, deadLetters, state === 'running' ? handler : '-'].map((cell) =>
      plain(String(cell)),
    ),
  );
  const headings = ['CONSUMER', 'STREAM', 'STATE', 'BACKLOG', 'DEAD LETTERS', 'HANDLER'];
  return table(headings, rows, paint, (row) => (consumers[row]?.problems.length ? 'red' : undefined));
}
