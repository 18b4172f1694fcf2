import { fileURLToPath } from 'node:url';
import { runProgram } from './cluster/child-process.ts';
import type { Bench, Benchmark, Figure } from './report/figure.ts';

/** Times each is measured; the best counts, because others may use the machine. */
const runs = 3;
const script = fileURLToPath(new URL('./scheduling/schedule-pods.ts', import.meta.url));
const flags = [`--import=${new URL('../typescript/register.mjs', import.meta.url)}`];

const cases = [
  { name: 'plain pods, 100 nodes', args: ['100', '5000', 'plain'] },
  { name: 'plain pods, 5,000 nodes', args: ['5000', '5000', 'plain'] },
  {
    name: 'pods with topology spread and anti-affinity, 5,000 nodes',
    args: ['5000', '3000', 'apart'],
  },
];

export const scheduling: Benchmark = {
  name: 'scheduling',
  about: 'nodes found for pods, without an API server, by processor time',
  async run({ progress }: Bench): Promise<Figure[]> {
    const figures: Figure[] = [];
    for (const { name, args } of cases) {
      const rates: number[] = [];
      for (let run = 0; run < runs; run += 1) {
        const answer = await runProgram(process.execPath, [...flags, script, ...args]);
        rates.push((JSON.parse(answer) as { podsPerSecond: number }).podsPerSecond);
      }
      progress(`${name}: ${rates.map((rate) => Math.round(rate)).join(', ')} pods/s`);
      figures.push({
        name: `scheduling: ${name}`,
        value: Math.max(...rates),
        unit: 'pods/s',
      });
    }
    return figures;
  },
};
