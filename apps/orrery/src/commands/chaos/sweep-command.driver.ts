import { accessSync, constants, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { type SweepRow, sweep, sweepPage, sweepTable } from '@orrery/chaos';
import { errorMessage, plain } from '@orrery/runtime';
import type { Call } from '../../command-line/command.ts';
import { table } from '../../terminal/table.ts';
import type { sweepFlags } from './chaos-flags.ts';
import { matrixCommand } from './matrix-command.driver.ts';
import { withChaos } from './reach-cluster.driver.ts';
import { repeatLine } from './repeat-command.ts';
import { judgedRun, Verdicts } from './verdicts.driver.ts';

/** `orrery chaos sweep`. */
export function sweepCommand(call: Call<typeof sweepFlags>): Promise<void> {
  const { report, junit, faults, with: experiment, 'all-faults': allFaults } = call.values;
  const verdicts = new Verdicts('chaos sweep', junit);
  return verdicts.conclude(async () => {
    if (report !== undefined) accessSync(dirname(report), constants.W_OK);
    const isMatrix = allFaults || (faults ?? experiment) !== undefined;
    return isMatrix ? matrixCommand(call, verdicts) : plainSweep(call, verdicts);
  });
}

async function plainSweep(call: Call<typeof sweepFlags>, verdicts: Verdicts): Promise<undefined> {
  const {
    operands: services,
    values: { duration = '20s', report, strict },
    terminal,
  } = call;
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
        const repeat = repeatLine(call, row.service, row.fault);
        if (!hasPassed(row)) terminal.note(plain(`  ${repeat}`));
        verdicts.add(judgedRun(row.result, repeat));
      }
    });
  } catch (error) {
    // The last row has the verdict.
    if (rows.length === 0 || hasPassed(rows.at(-1))) throw error;
    terminal.warn(plain(errorMessage(error)));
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
}
