import { Quantity } from '@orrery/api/objects';

export function bytesOf(quantity = '0'): bigint {
  return BigInt(Quantity.parse(quantity).toNumber());
}

export function quantityOf(bytes: bigint | number): string {
  return Quantity.of(bytes, Number(bytes) % 1024 ** 2 === 0 ? 'binarySI' : 'decimalSI').toString();
}
