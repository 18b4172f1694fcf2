import { readFileSync } from 'node:fs';
import { checkSpaces, readYaml, readYamlDocuments, type YamlDocument } from '@orrery/api/yaml';
import { decodeText, errorMessage } from '@orrery/runtime';
import { UsageError } from '../cluster-plan/usage-error.ts';

/** Reads a file that the command line names. Throws `UsageError`, as all functions here do. */
export function bytesOf(file: string): Buffer {
  try {
    return readFileSync(file);
  } catch (cause) {
    throw new UsageError(`${file} cannot be read`, { cause });
  }
}

/** For formats other than YAML. Invalid bytes become U+FFFD. */
export function textOf(file: string): string {
  return decodeText(bytesOf(file));
}

/** For text that must arrive unchanged, such as tokens and user names. */
export function exactTextOf(file: string): string {
  const text = textOf(file);
  if (/[\0\uFFFD]/.test(text))
    throw new UsageError(`${file} is neither UTF-8 nor UTF-16 with a byte-order mark; save it as UTF-8`);
  return text;
}

/** The first document of a YAML or JSON file, as upstream's components read their configuration. */
export function firstDocumentOf(file: string): unknown {
  return parsed(file, (bytes) => [readYaml(bytes)])[0];
}

/** All documents that are not empty, as kubectl reads a manifest. */
export function documentsOf(file: string): unknown[] {
  return parsed(file, readYamlDocuments);
}

/** The values go on as JSON, which has no bigint. */
export function asJson(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value, (_, part) => (typeof part === 'bigint' ? Number(part) : part)));
}

function parsed(file: string, read: (bytes: Uint8Array) => YamlDocument[]): unknown[] {
  const bytes = bytesOf(file);
  return readingFrom(file, () => {
    checkSpaces(bytes);
    return read(bytes).map(({ value, repeatedKeys: [repeated] }) => {
      if (repeated) throw new SyntaxError(`line ${repeated.line}: ${repeated.key} is given twice`);
      return asJson(value);
    });
  });
}

/** What `work` throws becomes a usage error that names `source`, a file or a flag. */
export function readingFrom<T>(source: string, work: () => T): T {
  try {
    return work();
  } catch (cause) {
    throw new UsageError(`${source}: ${errorMessage(cause)}`, { cause });
  }
}
