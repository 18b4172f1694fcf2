import { Quantity } from '../quantity/quantity.ts';
import type { FieldSchema } from './type-schemas.ts';

const decimalExponents: Record<string, number> = { n: -9, u: -6, m: -3, '': 0, k: 3, M: 6, G: 9, T: 12, P: 15, E: 18 };
/** Upstream keeps the given text only of an amount that it can parse into 64 bits. */
const binaryDigitsMax: Record<string, number> = { Ki: 11, Mi: 8, Gi: 5, Ti: 2 };

/** The canonical text, unless upstream takes the given one for canonical (`+1`, `1.250`). Throws `QuantityError`. */
export function decodeQuantity(text: string): string {
  const canonical = Quantity.parse(text).toString();
  return canonical === text || passesForCanonical(text) ? text : canonical;
}

function passesForCanonical(text: string): boolean {
  const [, whole, fraction = '', suffix = ''] = /^[+-]?0*([1-9]\d*)(?:\.(\d*))?(.*)$/.exec(text) ?? [];
  if (whole === undefined) return false;
  const digits = whole + fraction;
  if (suffix.endsWith('i')) {
    const digitsMax = binaryDigitsMax[suffix] ?? 0;
    return fraction === '' && digits.length <= digitsMax && Number(digits) % 8 !== 0;
  }
  const exponent = decimalExponents[suffix] ?? Number(suffix.slice(1));
  const scale = exponent - fraction.length;
  return digits.length <= 18 && scale >= -9 && scale % 3 === 0 && !digits.endsWith('000');
}

/** Defaulting rounds the amounts of resource lists up to thousandths, except in a RuntimeClass. Any other value is returned as it is. */
export function withRoundedAmounts({ goType, name }: FieldSchema, value: unknown): unknown {
  if (goType !== 'v1.ResourceList' || name === 'podFixed') return value;
  const amounts = value as Readonly<Record<string, string>>;
  let rounded: Record<string, string> | undefined;
  for (const resource in amounts) {
    const text = typeof amounts[resource] === 'string' ? amounts[resource] : '';
    const amount = /[nu.-]/.test(text) ? Quantity.tryParse(text) : undefined;
    const next = amount?.roundedUpToMilli();
    if (next === amount) continue;
    rounded ??= { ...amounts };
    rounded[resource] = String(next);
  }
  return rounded ?? value;
}
