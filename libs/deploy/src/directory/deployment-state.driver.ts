import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ClusterSpec, UsageError } from '@orrery/cluster/basics';
import { FileDisk } from '@orrery/runtime';
import { ORRERY_VERSION } from '@orrery/service/version';
import type { Flags } from '../plan/choices.ts';
import type { Keys } from '../plan/logins.ts';

/** What a deployment's folder keeps for the next run and for `npm run images`, beside its certificates. */
export interface State extends Keys {
  /** The release that wrote the directory. Absent before 0.6.0. */
  readonly version?: string;
  readonly flags: Flags;
  /** The components' configuration, with the contents of its files. */
  readonly spec?: ClusterSpec;
  /** It was written with `--config`, and has the add-ons that `orrery up` gives the same file. */
  readonly addOns?: boolean;
  /** From `orrery deployment scale-storage`. */
  readonly storageReplicas?: number;
  /** By program, the tag of the image that was built last. */
  readonly tags?: Readonly<Record<string, string>>;
  /** Of `--service`, with the absolute path of each and a tag that follows from its project. */
  readonly services?: readonly {
    readonly name: string;
    readonly file: string;
    readonly tag: string | undefined;
    /** Its image has the files of its project, and not a bundle. */
    readonly isUnbundled?: boolean;
  }[];
}

const stateFile = 'deployment.json';

export function readState(folder: string): State | undefined {
  const file = join(folder, stateFile);
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
}

/** Throws `UsageError` unless the folder holds a deployment. */
export function existingState(folder: string): State {
  const state = readState(folder);
  if (state === undefined) throw new UsageError(`${folder} holds no deployment; orrery deployment write makes one`);
  return state;
}

/** For commands that change its manifests. Throws `UsageError` unless this release has written them. */
export function currentState(folder: string): State {
  const state = existingState(folder);
  if (state.version === ORRERY_VERSION) return state;
  throw new UsageError(`${folder} was written by another release: run orrery deployment write with it first`);
}

/** Atomically: the passwords of the deployed services cannot be derived without it. */
export function writeState(folder: string, state: State): Promise<void> {
  return new FileDisk(folder).writeFile(stateFile, Buffer.from(JSON.stringify(state)));
}

/** Where the folder has the bundle of a user's service. */
export function bundleFileOf(service: string): string {
  return `${service}/main.mjs`;
}
