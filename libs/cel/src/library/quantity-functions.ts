import { Quantity, QuantityError } from '@orrery/api/objects';
import { types } from '../types/cel-type.ts';
import { type CelValue, OpaqueValue } from '../values/cel-value.ts';
import { CelRuntimeError } from '../values/runtime-errors.ts';
import { type CelLibrary, fn, method, orderingMethods } from './cel-function.ts';
import { int as checkedInt } from './int-range.ts';

const { bool, double, int, string } = types;
const quantity = types.opaque('kubernetes.Quantity');

class QuantityValue extends OpaqueValue {
  override readonly typeName = 'kubernetes.Quantity';

  constructor(
    readonly amount: Quantity,
    /** Upstream goes by how it was written: `1000m` and `1.5Gi` are no integers. */
    readonly isScaledInteger = amount.isWhole,
  ) {
    super();
  }

  override equals(other: CelValue): boolean {
    return other instanceof QuantityValue && other.amount.equals(this.amount);
  }

  override toString(): string {
    return this.amount.toString();
  }
}

/** A quantity for an expression. */
export function quantityValue(amount: Quantity): CelValue {
  return new QuantityValue(amount);
}

/** Kubernetes' quantities. */
export const quantityFunctions: CelLibrary = [
  fn(
    'quantity',
    'string_to_quantity',
    [string],
    quantity,
    (text: string) => new QuantityValue(parse(text), isScaledInteger(text)),
  ),
  fn('isQuantity', 'is_quantity_string', [string], bool, (text: string) => Quantity.tryParse(text) !== undefined),
  fn('sign', 'quantity_sign', [quantity], int, sign),
  ...orderingMethods('quantity', quantity, (x: QuantityValue, y) => x.amount.compare(y.amount)),
  method('asApproximateFloat', 'quantity_get_float', [quantity], double, ({ amount }: QuantityValue) =>
    amount.toFloat(),
  ),
  method('asInteger', 'quantity_get_int', [quantity], int, asInteger),
  method('isInteger', 'quantity_is_integer', [quantity], bool, isInteger),
  ...arithmetic('add'),
  ...arithmetic('sub'),
];

export const quantitySignMethod: CelLibrary = [method('sign', 'quantity_sign', [quantity], int, sign)];

function arithmetic(name: 'add' | 'sub'): CelLibrary {
  const withQuantity = (x: QuantityValue, y: QuantityValue) =>
    new QuantityValue(x.amount[name](y.amount), x.isScaledInteger && y.isScaledInteger);
  const withInt = (x: QuantityValue, y: bigint) => new QuantityValue(x.amount[name](Quantity.of(y)), x.isScaledInteger);
  return [
    method(name, `quantity_${name}`, [quantity, quantity], quantity, withQuantity),
    method(name, `quantity_${name}_int`, [quantity, int], quantity, withInt),
  ];
}

function sign({ amount }: QuantityValue): bigint {
  return BigInt(amount.sign());
}

/** Does Go hold the valid quantity as 64 bits with a power of ten that is not negative? */
function isScaledInteger(text: string): boolean {
  const [, whole = '', fraction = '', suffix = ''] = /^[+-]?0*(\d*)\.?(\d*)(.*)$/.exec(text) ?? [];
  const digits = Math.max(1, whole.length) + fraction.length;
  if (suffix.endsWith('i')) return fraction === '' && digits + 3 * ' KMGTPE'.indexOf(suffix.charAt(0)) <= 14;
  const power = suffix.length > 1 ? Number(suffix.slice(1)) : 3 * ('num kMGTPE'.indexOf(suffix || ' ') - 3);
  return digits <= 18 && power >= fraction.length;
}

function isInteger(value: QuantityValue): boolean {
  return value.isScaledInteger && Math.abs(value.amount.toFloat()) < 2 ** 63;
}

function parse(text: string): Quantity {
  try {
    return Quantity.parse(text);
  } catch (error) {
    if (error instanceof QuantityError) throw new CelRuntimeError(error.message, { cause: error });
    throw error;
  }
}

function asInteger(value: QuantityValue): bigint {
  if (!isInteger(value)) throw new CelRuntimeError('cannot convert value to integer');
  return checkedInt(BigInt(value.amount.toNumber()));
}
