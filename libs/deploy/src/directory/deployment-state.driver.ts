import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Flags } from '../plan/choices.ts';

/** What a deployment's folder keeps for the next run and for `npm run images`, beside its certificates. */
export interface State {
  readonly flags: Flags;
  readonly passwordKey: string;
  /** Of `--service`, with the absolute path of each and the tag of its image. */
  readonly services?: readonly { readonly name: string; readonly file: string; readonly tag: string | undefined }[];
}

const stateFile = 'deployment.json';

export function readState(folder: string): State | undefined {
  const file = join(folder, stateFile);
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
}

export function writeState(folder: string, state: State): void {
  writeFileSync(join(folder, stateFile), JSON.stringify(state), { mode: 0o600 });
}

/** Where the folder has the bundle of a user's service. */
export function bundleFileOf(service: string): string {
  return `${service}/main.mjs`;
}
