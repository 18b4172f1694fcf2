import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import type { Dice } from '../../run/dice.ts';
import type { JsonRecord } from '../../run/json-path.ts';

const grammar: Record<string, { values?: unknown[]; forms?: string[] }> = parse(
  readFileSync(new URL('cel-grammar.yaml', import.meta.url), 'utf8'),
);
const printableSorts = ['string', 'int', 'double', 'bool', 'strings', 'ints', 'map', 'time', 'duration'];

export interface Generated {
  readonly expression: string;
  /** What it expects in `object.input`. */
  readonly input: JsonRecord;
}

/** An expression of one of the sorts, where some operands have the wrong type or are missing. */
export function generateExpression(dice: Dice, sorts: readonly string[] = printableSorts): Generated {
  const input: JsonRecord = {};
  const field = (value: unknown) => {
    const name = `v${Object.keys(input).length}`;
    input[name] = value;
    return `object.input.${name}`;
  };
  const expand = (form: string, depth: number): string =>
    form
      .replace(/\(([^() ]+\|[^() ]+)\)/g, (_, choices: string) => dice.pick(choices.split('|')))
      .replace(/<(\w+)>/g, (_, sort: string) => operand(sort, depth + 1));
  const operand = (sort: string, depth: number): string => {
    if (dice.chance(0.03)) return field(dice.pick([null, undefined]));
    const { values, forms } = grammar[sort === 'any' || dice.chance(0.07) ? dice.pick(printableSorts) : sort] ?? {};
    if (forms && (!values || (depth < 3 && dice.chance(0.12)))) return `(${expand(dice.pick(forms), depth)})`;
    const value = dice.pick(values ?? []);
    return dice.chance(0.55) ? field(value) : JSON.stringify(value);
  };
  return { expression: expand(dice.pick(sorts.flatMap((sort) => grammar[sort]?.forms ?? [])), 0), input };
}
