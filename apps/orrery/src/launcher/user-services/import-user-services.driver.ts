import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { loadUserServices, UsageError, type UserService } from '@orrery/cluster';
import { textOf } from '@orrery/cluster/user-files';
import { orElse } from '@orrery/runtime';
import { ORRERY_VERSION, runService } from '@orrery/service';

/** A service gets this process's bus and host, whose interfaces have only grown since the first of these. */
const compatibleVersions = ['0.5.0', ORRERY_VERSION];

/** Imports the files of `--service` into this process. Throws `UsageError`. */
export function importUserServices(files: readonly string[] = []): Promise<UserService[]> {
  return loadUserServices(files, async (file) => {
    // The file may have no `orrery` package to import.
    const version = orElse(() => createRequire(file)('orrery/package.json').version, undefined) ?? ORRERY_VERSION;
    if (!compatibleVersions.includes(version))
      throw new UsageError(
        `its project has Orrery ${version}, and this command is ${ORRERY_VERSION}; install the same version there`,
      );
    return import(pathToFileURL(file).href).catch((cause: unknown) => {
      throw new UsageError(importProblem(file, cause), { cause });
    });
  });
}

function importProblem(file: string, error: unknown): string {
  const { code, stack } = (error ?? {}) as NodeJS.ErrnoException;
  const isUnparsed = error instanceof SyntaxError || code === 'ERR_UNKNOWN_FILE_EXTENSION';
  if (isUnparsed && /\.[cm]?tsx?$/.test(file))
    return `${error}\nNode cannot run this TypeScript (it supports no decorators): compile it, and name the .js file`;
  const frames = (stack ?? '').split('\n').filter((line) => /^ +at (?!.*(node:|dist[\\/]programs))/.test(line));
  // Node reports the place of a syntax error only for the main module.
  return [String(error), ...frames, ...(isUnparsed ? ['running the file with node shows where'] : [])].join('\n');
}

/** The process of a `--service` with `--processes`. `serviceFile` is the configuration that the launcher wrote. */
export async function runUserService(module: string, serviceFile: string): Promise<void> {
  for (const service of await importUserServices([module])) await runService(service, JSON.parse(textOf(serviceFile)));
}
