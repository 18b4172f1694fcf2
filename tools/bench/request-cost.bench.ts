import { join } from 'node:path';
import { runProgram } from './cluster/child-process.ts';
import type { Benchmark, Figure } from './report/figure.ts';

const program = join(import.meta.dirname, '../../test/api/bounded-work/measure.ts');

interface Cost {
  readonly kiB: number;
  readonly status: number;
  readonly cpuMs: number;
  readonly blockMs: number;
  readonly grownMiB: number;
}

/** `ORRERY_REQUESTS`: a regular expression that chooses requests by title. */
export const requestCost: Benchmark = {
  name: 'request-cost',
  about: 'the longest block of the event loop and the memory of requests at the size limits, each in a new process',
  async run({ progress }) {
    const wanted = new RegExp(process.env.ORRERY_REQUESTS ?? '');
    const titles: string[] = JSON.parse(await runProgram(process.execPath, [program]));
    const figures: Figure[] = [];
    for (const title of titles.filter((title) => wanted.test(title))) {
      const { kiB, status, cpuMs, blockMs, grownMiB }: Cost = JSON.parse(
        await runProgram(process.execPath, [program, title]),
      );
      const note = `${kiB} KiB, status ${status}, ${Math.round(cpuMs)} ms of CPU`;
      progress(`${title}: ${note}, block ${Math.round(blockMs)} ms, ${grownMiB} MiB`);
      figures.push(
        { name: `${title}: longest block`, value: blockMs, unit: 'ms', note },
        { name: `${title}: memory`, value: grownMiB, unit: 'MiB' },
      );
    }
    return figures;
  },
};
