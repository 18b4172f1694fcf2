import { resolve } from 'node:path';
import { isRecord } from '@orrery/api/objects';
import type { LogShipping } from './log-collector-config.ts';

const destinations = ['elasticsearch', 'otlp', 'loki'];
const fileFields = ['passwordFile', 'bearerTokenFile', 'caFile', 'certFile', 'keyFile'];
const targetFields = ['url', 'username', 'password', 'headers', ...fileFields];
const bufferBytesMin = 2 ** 20;

/** Validates a user's document, and resolves its paths against `folder`. Throws an error that names the field and no credential. */
export function readLogShipping(document: unknown, folder: string): LogShipping {
  const fields = fieldsOf(document, 'the configuration', [
    ...destinations,
    'bufferBytesMax',
    'recentBytesMax',
    'multiline',
  ]);
  const { bufferBytesMax = bufferBytesMin, recentBytesMax = 0, multiline = true } = fields;
  if (!Number.isSafeInteger(bufferBytesMax) || Number(bufferBytesMax) < bufferBytesMin)
    throw new Error(`bufferBytesMax must be a number of bytes, at least ${bufferBytesMin}`);
  if (!Number.isSafeInteger(recentBytesMax) || (recentBytesMax !== 0 && Number(recentBytesMax) < bufferBytesMin))
    throw new Error(`recentBytesMax must be 0 or a number of bytes, at least ${bufferBytesMin}`);
  if (typeof multiline !== 'boolean') throw new Error('multiline must be true or false');
  const targets = destinations
    .filter((name) => name in fields)
    .map((name) => [name, targetOf(fields[name], name, folder)]);
  return { ...fields, ...Object.fromEntries(targets) };
}

function targetOf(value: unknown, name: string, folder: string): object {
  const { headers, ...fields } = fieldsOf(value, name, [
    ...targetFields,
    ...(name === 'elasticsearch' ? ['index'] : []),
  ]);
  const target: Record<string, string> = {};
  for (const [field, text] of Object.entries(fields)) {
    if (typeof text !== 'string' || text === '') throw new Error(`${name}.${field} must be a non-empty string`);
    target[field] = fileFields.includes(field) ? resolve(folder, text) : text;
  }
  const problem =
    urlProblem(target.url) ?? credentialsProblem(target) ?? indexProblem(target.index) ?? headersProblem(headers);
  if (problem) throw new Error(`${name}.${problem}`);
  return { ...target, ...(headers !== undefined && { headers }) };
}

function fieldsOf(value: unknown, name: string, known: readonly string[]): Record<string, unknown> {
  if (!isRecord(value)) throw new Error(`${name} must be an object`);
  const unknown = Object.keys(value).find((field) => !known.includes(field));
  if (unknown !== undefined)
    throw new Error(`${name} has no field ${JSON.stringify(unknown)}; it has ${known.join(', ')}`);
  return value;
}

function urlProblem(text = ''): string | undefined {
  const url = URL.parse(text);
  if (!url || !/^https?:$/.test(url.protocol)) return 'url must start with http:// or https://';
  return url.username || url.password ? 'url must not contain credentials; use username and password' : undefined;
}

function credentialsProblem(target: Record<string, string | undefined>): string | undefined {
  const { url = '', username, password, passwordFile, bearerTokenFile, caFile, certFile, keyFile } = target;
  if (password && passwordFile) return 'password and passwordFile exclude each other';
  if (!username !== !(password ?? passwordFile)) return 'username and password (or passwordFile) need each other';
  if (username && bearerTokenFile) return 'username and bearerTokenFile exclude each other';
  if (!certFile !== !keyFile) return 'certFile and keyFile need each other';
  return (caFile || certFile) && !/^https:/i.test(url) ? 'url must start with https:// to use certificates' : undefined;
}

function indexProblem(index: string | undefined): string | undefined {
  if (index === undefined || /^[a-z\d]([a-z\d._-]|%[Ymd]){0,200}$/.test(index)) return undefined;
  return 'index must start with a lowercase letter or digit, and may also contain ".", "_", "-", %Y, %m and %d';
}

function headersProblem(headers: unknown = {}): string | undefined {
  const isValid = ([name, value]: [string, unknown]) =>
    /^[\w-]+$/.test(name) && typeof value === 'string' && /^[\x20-\x7e]*$/.test(value);
  return isRecord(headers) && Object.entries(headers).every(isValid)
    ? undefined
    : 'headers must map header names to ASCII strings';
}
