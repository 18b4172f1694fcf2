import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

/** Names of the packages in `apps` or `libs`. A package that git has removed leaves a folder with its build, which does not count. */
export function packagesIn(folder: string): string[] {
  return readdirSync(folder).filter((name) => existsSync(join(folder, name, 'package.json')));
}
