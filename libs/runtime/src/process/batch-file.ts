import { win32 } from 'node:path';

/** The batch file that `command` names on Windows. It is `undefined` where `PATH` has a binary of that name, which `spawn` finds itself. */
export function batchFileOf(
  command: string,
  env: NodeJS.ProcessEnv,
  exists: (path: string) => boolean,
): string | undefined {
  const path = env.PATH ?? Object.entries(env).find(([name]) => name.toUpperCase() === 'PATH')?.[1] ?? '';
  const directories = /[\\/]/.test(command) ? [''] : path.replaceAll('"', '').split(';').filter(Boolean);
  const find = (...extensions: string[]) =>
    directories
      .flatMap((directory) => extensions.map((extension) => win32.join(directory, command + extension)))
      .find(exists);
  if (/\.(cmd|bat)$/i.test(command)) return exists(command) ? win32.normalize(command) : find('');
  return find('.com', '.exe') ? undefined : find('.bat', '.cmd');
}

/** The verbatim arguments of cmd.exe, escaped as Rust's standard library does it. Throws `RangeError` for a line break, which cannot be escaped. */
export function batchArguments(file: string, args: readonly string[]): string[] {
  if (args.some((word) => /[\r\n]/.test(word)))
    throw new RangeError(`an argument of ${file} cannot contain a line break`);
  return ['/e:on', '/v:off', '/d', '/s', '/c', `"${[file, ...args].map(escaped).join(' ')}"`];
}

function escaped(word: string): string {
  if (/^[\w./:@+-]+$/.test(word)) return word;
  // Backslashes escape only before a quote. `%cd:~,%` expands to nothing, and keeps `%NAME%` from expanding.
  const inner = word
    .replace(/\\+(?="|$)/g, '$&$&')
    .replaceAll('"', '""')
    .replaceAll('%', '%%cd:~,%');
  return `"${inner}"`;
}
