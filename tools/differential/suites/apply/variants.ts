import { parsedJson } from '../../run/api-connection.ts';
import type { Dice } from '../../run/dice.ts';
import { isRecord, type JsonRecord } from '../../run/json-path.ts';

/** A value of a template in subjects.yaml, with about this share of its optional parts. */
export function variantOf(template: JsonRecord, dice: Dice, share: number): JsonRecord {
  const vary = (part: unknown, isRequired: boolean): unknown => {
    if (isRecord(part)) return variantOf(part, dice, share);
    if (Array.isArray(part)) {
      const items = part.filter((_, index) => (isRequired && index === 0) || dice.chance(Math.sqrt(share)));
      return dice.sample(items, items.length).map((item) => vary(item, false));
    }
    if (typeof part !== 'string') return part;
    const choice = dice.pick(part.split('|'));
    return choice === 'null' ? null : (parsedJson(choice) ?? choice);
  };
  const entries = Object.entries(template).filter(([key]) => key.endsWith('!') || dice.chance(share));
  return Object.fromEntries(entries.map(([key, part]) => [key.replace('!', ''), vary(part, key.endsWith('!'))]));
}

/** A field or list item. */
export interface Part {
  readonly holder: JsonRecord;
  readonly key: string;
  readonly value: unknown;
  readonly pointer: string;
}

export function partsOf(holder: unknown, above = ''): Part[] {
  if (typeof holder !== 'object' || holder === null) return [];
  return Object.entries(holder).flatMap(([key, value]) => {
    const pointer = `${above}/${key.replaceAll('/', '~1')}`;
    return [{ holder: holder as JsonRecord, key, value, pointer }, ...partsOf(value, pointer)];
  });
}

/** Makes one part null, empty, absent or repeated, as a template engine does by accident. */
export function blur(object: JsonRecord, dice: Dice): JsonRecord {
  const { holder, key, value } = dice.pick(partsOf(object));
  if (Array.isArray(holder) && dice.chance(0.7)) holder.push(structuredClone(value));
  else holder[key] = dice.pick([null, undefined, emptyLike(value)]);
  return object;
}

/** Gives one part another type or name. */
export function garble(object: JsonRecord, dice: Dice): JsonRecord {
  const { holder, key, value } = dice.pick(partsOf(object));
  if (dice.chance(0.3)) holder[`${key}s`] = value;
  else holder[key] = dice.pick(['text', 7, 1.5, true, [value], { name: 'a' }]);
  return object;
}

function emptyLike(value: unknown): unknown {
  if (typeof value === 'object') return Array.isArray(value) ? [] : {};
  return typeof value === 'string' ? '' : typeof value === 'number' ? 0 : false;
}

/** Objects merge; everything else is replaced. */
export function overlaid(base: unknown, change: unknown): unknown {
  if (!isRecord(base) || !isRecord(change)) return change;
  return {
    ...base,
    ...Object.fromEntries(Object.entries(change).map(([key, part]) => [key, overlaid(base[key], part)])),
  };
}
