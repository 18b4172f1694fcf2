import { statSync } from 'node:fs';

/** Stays the same when a directory is renamed, and differs for a copy; valid until the host restarts. `undefined` where the path leads nowhere. */
export function directoryIdentity(path: string): string | undefined {
  const stats = statSync(path, { bigint: true, throwIfNoEntry: false });
  return stats && `${stats.dev}:${stats.ino}`;
}

/** Whether an absolute path in a command line is the directory, or leads into it. Paths may contain spaces and symbolic links. */
export function namesDirectory(command: string, identity: string): boolean {
  const paths = [...command.matchAll(/[ =]\//g)].flatMap(({ index }) => {
    const rest = command.slice(index + 1);
    return [...rest.matchAll(/\/|$/g)].map((end) => rest.slice(0, end.index));
  });
  return paths.some((path) => {
    try {
      return directoryIdentity(path) === identity;
    } catch {
      // Most of these are no paths.
      return false;
    }
  });
}
