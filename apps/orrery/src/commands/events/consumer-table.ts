import type { ConsumerReport } from '@orrery/bus';
import { plain } from '@orrery/runtime';
import { table } from '../../terminal/table.ts';
import type { Paint } from '../../terminal/terminal.ts';

export function consumerTable(consumers: readonly ConsumerReport[], paint: Paint): string {
  const rows = consumers.map(({ service, stream, state, backlog, deadLetters, handler }) =>
    [service, stream, state, backlog, deadLetters, state === 'running' ? handler : '-'].map((cell) =>
      plain(String(cell)),
    ),
  );
  const headings = ['CONSUMER', 'STREAM', 'STATE', 'BACKLOG', 'DEAD LETTERS', 'HANDLER'];
  return table(headings, rows, paint, (row) => (consumers[row]?.problems.length ? 'red' : undefined));
}
