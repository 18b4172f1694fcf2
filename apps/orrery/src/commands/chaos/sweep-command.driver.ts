import { accessSync, constants, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { type SweepRow, sweep, sweepPage, sweepTable } from '@orrery/chaos';
import { plain } from '@orrery/runtime';
import type { Call } from '../../command-line/command.ts';
import { table } from '../../terminal/table.ts';
import type { sweepFlags } from './chaos-flags.ts';
import { matrixCommand } from './matrix-command.driver.ts';
import { withChaos } from './reach-cluster.driver.ts';

/** `orrery chaos sweep`. */
export async function sweepCommand(call: Call<typeof sweepFlags>): Promise<void> {
  const {
    operands: services,
    values: { duration = '20s', report, strict, faults, 'all-faults': allFaults },
    terminal,
  } = call;
  if (report !== undefined) accessSync(dirname(report), constants.W_OK);
  if (allFaults || faults !== undefined) return matrixCommand(call);
  const rows: SweepRow[] = [];
  const hasPassed = (row: SweepRow | undefined) => row?.result.verdict === 'Passed';
  try {
    await withChaos(call, async (chaos, signal) => {
      for await (const row of sweep(chaos, {
        services,
        duration,
        strict,
        signal,
        warned: (text) => terminal.warn(plain(text)),
      })) {
        const { name, verdict, reason } = row.result;
        rows.push(row);
        terminal.note(plain(`${name}: ${verdict}${hasPassed(row) ? '' : `: ${reason}`}`));
      }
    });
  } finally {
    if (rows.length > 0) {
      const { headings, cells } = sweepTable(rows);
      terminal.result(
        rows,
        table(
          headings.map((heading) => heading.toUpperCase()),
          cells,
          terminal.paint,
          (at) => (hasPassed(rows[at]) ? undefined : 'red'),
        ),
      );
      if (report !== undefined) writeFileSync(report, sweepPage(rows));
    }
  }
  if (!rows.every(hasPassed)) process.exitCode = 1;
}
