import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { Dice } from '../../run/dice.ts';
import { type Change, type Chart, chartWith } from './chart.ts';

export interface Scenario extends Chart {
  /** Unique for a seed, and says what was drawn. */
  readonly name: string;
  readonly namespace: string;
  /** Its outcome depends on an image's content or programs. Only then may simulated pods end differently. */
  readonly needsImage: boolean;
}

type Changes = Record<string, Change>;

const read = <T>(file: string): T => parse(readFileSync(new URL(file, import.meta.url), 'utf8'));
const features = Object.entries(read<Changes>('features.yaml'));
const mistakes = Object.entries(read<Record<string, Changes>>('mistakes.yaml')).flatMap(([area, changes]) =>
  Object.entries(changes).map(([name, change]) => [`${area}: ${name}`, change] as const),
);

/** No mistake repeats before all have had their turn. */
export function generateScenarios(seed: string, count: number): Scenario[] {
  const order = new Dice(seed).sample(mistakes, mistakes.length);
  return Array.from({ length: count }, (_, index) => {
    const dice = new Dice(`${seed}/${index}`);
    const namespace = `s${index}`;
    const [name, mistake] = order[index % order.length] as (typeof order)[number];
    const chosen = dice.sample(features, mistake.worker ? 0 : dice.integer(3));
    const restartPolicy = dice.pick(['Always', 'Always', 'OnFailure', 'Never'] as const);
    const values = { ns: namespace, port: dice.pick([3000, 8080, 9090]), code: dice.pick([1, 3, 42]) };
    const changes = [{ pod: { restartPolicy } }, ...chosen.map(([, change]) => change), mistake];
    return {
      ...filledIn(chartWith(changes), values),
      name: `${namespace} ${name} (${[restartPolicy, ...chosen.map(([feature]) => feature)].join(', ')})`,
      namespace,
      needsImage: mistake.needsImage === true,
    };
  });
}

function filledIn(chart: Chart, values: Record<'ns' | 'port' | 'code', string | number>): Chart {
  const text = JSON.stringify(chart).replaceAll('"$port"', String(values.port));
  return JSON.parse(text.replace(/\$(ns|port|code)\b/g, (_, name: keyof typeof values) => String(values[name])));
}
