import { isRecord } from '@orrery/api/objects';
import { maskedValue } from '@orrery/history';
import type { Problem } from '../protocol.ts';

const maskedData = Buffer.from(maskedValue).toString('base64');

/** The fields of a Secret's patch that would store the mask: its key was renamed, or it was copied. */
export function maskedFields(patch: unknown, path = ''): string[] {
  if (typeof patch === 'string') return patch.includes(maskedValue) || patch.includes(maskedData) ? [path] : [];
  if (!isRecord(patch)) return [];
  return Object.entries(patch).flatMap(([key, value]) => maskedFields(value, path === '' ? key : `${path}.${key}`));
}

/** The API server quotes the whole patched object when it cannot decode it. Its annotations may have values that the Secret has no more. */
const quotedObject = /"(?:\{|map\[)(?:[^"\\]|\\.)*"/gs;

/** Admission policies and webhooks may quote a Secret in their messages. */
export function withoutValues(problem: Problem, secrets: readonly unknown[]): Problem {
  const values = secrets.flatMap(valuesOf).sort((a, b) => b.length - a.length);
  const masked = (text: string) => values.reduce(withoutValue, text.replace(quotedObject, `"${maskedValue}"`));
  const causes = problem.causes?.map(({ field, message }) => ({ field, message: masked(message) }));
  return { ...problem, message: masked(problem.message), causes };
}

/** Shorter values are parts of ordinary words, and masked only where they stand alone. */
const distinctLengthMin = 4;

function withoutValue(text: string, value: string): string {
  if (value.length >= distinctLengthMin) return text.replaceAll(value, maskedValue);
  return text.replace(/[^\s"'`,:]+/g, (word) => (word === value ? maskedValue : word));
}

/** Each as text, in base64, and as JSON quotes it, also within an annotation of a quoted object. */
function valuesOf(secret: unknown): string[] {
  if (!isRecord(secret)) return [];
  const texts = (values: unknown) => (isRecord(values) ? Object.values(values).filter(Boolean).map(String) : []);
  const encoded = texts(secret.data);
  const decoded = [...encoded.map((value) => Buffer.from(value, 'base64').toString()), ...texts(secret.stringData)];
  const forms = decoded.flatMap((value) => [
    value.trim(),
    ...quotedForms(value, 3),
    Buffer.from(value).toString('base64'),
  ]);
  return [...new Set([...encoded, ...forms])].filter((value) => value !== '');
}

/** Go's JSON also escapes the characters of HTML. */
function quotedForms(text: string, depth: number): string[] {
  if (depth === 0) return [];
  const quoted = JSON.stringify(text).slice(1, -1);
  const forms = new Set([
    quoted,
    quoted.replace(/[<>&]/g, (character) => `\\u00${character.charCodeAt(0).toString(16)}`),
  ]);
  return [...forms].flatMap((form) => [form, ...quotedForms(form, depth - 1)]);
}
