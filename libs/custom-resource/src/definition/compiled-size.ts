import { type CustomResourceDefinitionVersion, type FieldError, forbiddenField, isRecord } from '@orrery/api';
import { regexSizeOf } from '@orrery/cel';

/** Characters of all different patterns and CEL rules of a CRD, with counted repetitions written out. */
const compiledSizeMax = 400_000;

/** Checked before anything is compiled: a pattern of 7 characters may have 1,000 instructions. */
export function validateCompiledSize(versions: readonly CustomResourceDefinitionVersion[], path: string): FieldError[] {
  const texts = new Set<string>();
  collect(versions, texts);
  let size = 0;
  for (const text of texts) size += regexSizeOf(text);
  if (size <= compiledSizeMax) return [];
  const detail = `patterns and validation rules have ${size} characters with repetitions written out: limit is ${compiledSizeMax}`;
  return [forbiddenField(path, detail)];
}

const compiledFields: ReadonlySet<string> = new Set(['pattern', 'rule', 'messageExpression']);

function collect(value: unknown, texts: Set<string>): void {
  if (Array.isArray(value)) for (const item of value) collect(item, texts);
  if (!isRecord(value)) return;
  for (const [name, field] of Object.entries(value)) {
    if (typeof field !== 'string') collect(field, texts);
    else if (compiledFields.has(name)) texts.add(field);
  }
}
