import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';

/** Files below `directory` that contain one of the texts, relative to it. A running cluster may remove a file after it was listed. */
export function filesWith(directory: string, ...texts: readonly string[]): string[] {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((path) => contains(path, texts))
    .map((path) => relative(directory, path));
}

function contains(path: string, texts: readonly string[]): boolean {
  try {
    const content = readFileSync(path);
    return texts.some((text) => content.includes(text));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
}
