import type { Dice } from '../../run/dice.ts';
import { type JsonRecord, valueAt } from '../../run/json-path.ts';
import { emptyLike, oddText, oddValue, wronglyTyped } from './odd-values.ts';
import { fieldsOf, lineageOf, type Site, type Step, usualKey } from './sites.ts';
import type { ValidValues } from './valid-values.ts';

/** One change of a sample. */
export interface Mistake {
  readonly label: string;
  /** Its parent is in the sample. */
  readonly site: Site;
  /** `undefined` removes the site. */
  readonly value: unknown;
}

type Choice = readonly [weight: number, name: string, value: () => unknown];

/** What the sample lacks above the site is filled with valid values. */
export function mistakeAt(target: Site, values: ValidValues, dice: Dice): Mistake {
  const valid = target.value ?? values.pick(target, dice);
  const choices: Choice[] = [
    [target.absentSteps === 1 ? 0 : 3, 'missing', () => undefined],
    [2, 'empty', () => emptyLike(valid)],
    [1, 'null', () => null],
    [1, 'wrong type', () => wronglyTyped(valid, dice)],
    // An added field often excludes one that is there.
    [target.absentSteps ? 6 : 4, target.absentSteps ? 'added' : 'changed', () => values.pick(target, dice)],
    ...choicesOfType(target, valid, values, dice),
  ];
  const [, name, make] = dice.pick(choices.flatMap((choice) => Array<Choice>(choice[0]).fill(choice)));
  let [site, value] = [target, make()];
  for (; site.parent?.absentSteps; site = site.parent)
    value = withValue(values.pick(site.parent, dice), site.path.slice(-1), value);
  return { label: `${target.path.join('.')} ${name}`, site, value };
}

function choicesOfType({ id, type }: Site, valid: unknown, values: ValidValues, dice: Dice): Choice[] {
  const member = (of: Site['type']) => values.pick({ id: `${id}[]`, type: of }, dice);
  switch (type.kind) {
    case 'object': {
      const known = () => dice.pick(['enabled', ...fieldsOf(type.typeName).map(({ name }) => name)]);
      const misspelled = () => (dice.chance(0.5) ? known().toUpperCase() : `${known()}z`);
      return [[1, 'unknown field', () => withValue(valid, [misspelled()], 'x')]];
    }
    case 'list': {
      const items = (valid as unknown[]).length > 0 ? (valid as unknown[]) : [member(type.items)];
      return [
        [4, 'duplicate item', () => [...items, dice.pick(items)]],
        [3, 'another item', () => [...items, member(type.items)]],
        [items.length > 1 ? 1 : 0, 'reversed', () => items.toReversed()],
      ];
    }
    case 'map': {
      const key = Object.keys(valid as JsonRecord)[0] ?? usualKey(type.values);
      const oddKey = () => (dice.chance(0.05) ? '' : oddText(key, dice));
      return [[6, 'odd key', () => withValue(valid, [oddKey()], valueAt(valid, key) ?? member(type.values))]];
    }
    default:
      return typeof valid === 'boolean' ? [] : [[9, 'odd value', () => oddValue(type, valid, dice)]];
  }
}

/** Whether one mistake could move or replace the site of the other. */
export function interfere(a: Mistake, b: Mistake): boolean {
  const reach = ({ site }: Mistake) => (site.field ? site : (site.parent ?? site));
  return lineageOf(a.site).includes(reach(b)) || lineageOf(b.site).includes(reach(a));
}

export function withMistakes(object: unknown, mistakes: readonly Mistake[]): unknown {
  return mistakes.reduce((changed, { site, value }) => withValue(changed, site.path, value), object);
}

/** A copy; `undefined` removes. */
export function withValue(holder: unknown, [step, ...rest]: readonly Step[], value: unknown): unknown {
  if (step === undefined) return value;
  const inner = withValue(valueAt(holder, step), rest, value);
  if (typeof step === 'string') return { ...(holder as JsonRecord), [step]: inner };
  return ((holder ?? []) as unknown[]).toSpliced(step, 1, ...(inner === undefined ? [] : [inner]));
}
