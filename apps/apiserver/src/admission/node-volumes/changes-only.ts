import { isRecord, semanticEqual } from '@orrery/api';
import type { AdmissionAttributes } from '../admission-attributes.ts';

type Path = readonly string[];

const bookkeeping: readonly Path[] = [
  ['metadata', 'resourceVersion'],
  ['metadata', 'managedFields'],
];

/** Whether an update leaves all fields but these as they are. */
export function changesOnly({ object, old }: AdmissionAttributes, ...paths: Path[]): boolean {
  const rest = (value: unknown) => [...bookkeeping, ...paths].reduce(without, value);
  return semanticEqual(rest(object), rest(old));
}

function without(value: unknown, [field = '', ...below]: Path): unknown {
  const { [field]: inner, ...others } = isRecord(value) ? value : {};
  return below.length === 0 ? others : { ...others, [field]: without(inner, below) };
}
