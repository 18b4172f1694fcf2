import { lstatSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { draftSuffix } from '@orrery/runtime';

const file = '.gitignore';
const [begin, end] = ['# Orrery: these have keys or Secrets', '# end of Orrery'];
const section = new RegExp(`^${begin}\\r?\\n(?:.*\\r?\\n)*?${end}(?:\\r?\\n|$)`, 'm');

/**
 * Makes git ignore `patterns` in an existing directory, by a section of its `.gitignore`. A directory may also have the user's files and rules, so callers
 * name their own entries, and pass `*` only for a directory that they have created. No patterns remove the section.
 */
export function ignoreInGit(directory: string, patterns: readonly string[]): void {
  const [path, before] = [join(directory, file), textIn(directory)];
  if (before === undefined) return;
  const users = before.replace(section, '');
  const lines = patterns.length > 0 ? [begin, ...(users ? [] : [`/${file}`]), ...patterns, `${end}\n`] : [];
  // The user's rules come last, and so they win.
  const text = lines.join('\n') + users;
  if (text === before) return;
  if (text === '') {
    rmSync(path, { force: true });
    return;
  }
  const draft = `${path}.${process.pid}${draftSuffix}`;
  try {
    writeFileSync(draft, text, { flag: 'wx', flush: true });
    renameSync(draft, path);
  } finally {
    rmSync(draft, { force: true });
  }
}

/** Whether an entry is a `.gitignore` with nothing of the user's. A directory with only that one counts as empty. */
export function isOwnGitIgnore(directory: string, name: string): boolean {
  const text = name === file && textIn(directory);
  return Boolean(text && text.replace(section, '') === '');
}

/** `undefined` for a link or a directory, which git does not read either. */
function textIn(directory: string): string | undefined {
  const path = join(directory, file);
  const found = lstatSync(path, { throwIfNoEntry: false });
  if (!found) return '';
  return found.isFile() ? readFileSync(path, 'utf8') : undefined;
}
