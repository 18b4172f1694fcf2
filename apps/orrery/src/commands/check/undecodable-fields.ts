import { checkShape } from '@orrery/api';
import { isRecord, type TypeSchemas } from '@orrery/api/objects';
import type { Finding } from './finding.ts';

const fieldsMax = 20;
const valueLengthMax = 80;

/** The decoder's error for an object that has nothing but `value` at one path. */
type Decode = (value: unknown) => string | undefined;

/** The fields that the API server cannot decode. Its own message has only the first, without its value, and often without its path. */
export function undecodableFields(object: { readonly kind: string }, typeName: string, types: TypeSchemas): Finding[] {
  const findings: Finding[] = [];
  const search = (value: unknown, path: string, decode: Decode): void => {
    const error = value !== undefined && findings.length < fieldsMax ? decode(value) : undefined;
    if (error === undefined) return;
    if (Array.isArray(value) && decode([]) === undefined) {
      for (const [index, item] of value.entries()) search(item, `${path}[${index}]`, (only) => decode([only]));
    } else if (isRecord(value) && decode({}) === undefined) {
      for (const [key, field] of Object.entries(value))
        search(field, pathTo(path, key), (only) => decode({ [key]: only }));
    } else {
      const isSecret = object.kind === 'Secret' && /^(data|stringData)/.test(path);
      const shown = isSecret ? '' : `${valueText(value)}: `;
      findings.push({ verdict: 'rejected', message: `${path}: Invalid value: ${shown}${requirement(error, value)}` });
    }
  };
  // As in the API server, a very large integer is only a warning.
  const options = { warn: () => undefined };
  search(object, '', (value) => checkShape(typeName, value, '', types, options).typeErrors[0]);
  return findings;
}

function pathTo(parent: string, key: string): string {
  if (parent === '') return key;
  return /^\w+$/.test(key) ? `${parent}.${key}` : `${parent}[${key}]`;
}

function valueText(value: unknown): string {
  const text = JSON.stringify(value, (_, each) => (typeof each === 'bigint' ? Number(each) : each));
  return text.length > valueLengthMax ? `${text.slice(0, valueLengthMax)}…` : text;
}

/** Rewords the messages of Go's decoder. */
function requirement(error: string, value: unknown): string {
  if (/quantit(y|ies)/.test(error)) return 'must be a quantity, such as 500m, 1G or 1Gi';
  const type = / of type (\S+)$/.exec(error)?.[1];
  if (type === undefined) return error;
  if (type === 'string' && typeof value !== 'object') return 'must be a string: put it in quotes';
  if (type === '[]uint8') return 'must be a string in base64';
  if (type.startsWith('[]')) return 'must be a list';
  return type.startsWith('map[') ? 'must be a map' : `must be of type ${type}`;
}
