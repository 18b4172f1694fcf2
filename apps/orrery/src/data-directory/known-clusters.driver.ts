import { createHash } from 'node:crypto';
import { chownSync, existsSync, mkdtempSync, statSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { type ClusterLayout, clusterLayout, UsageError } from '@orrery/cluster/basics';
import { fitsSocketAddress } from '@orrery/runtime';
import { dataFolderDefault } from '../command-line/command.ts';
import { entriesOf } from '../host/entries-of.driver.ts';
import { sudoCaller, userHome } from '../host/sudo.driver.ts';

/** A cluster's places on this machine, whether it exists or not. */
export interface Cluster extends ClusterLayout {
  readonly name?: string;
}

const validName = /^[a-z0-9][a-z0-9-]{0,31}$/;

/** The cluster that a command line means, by a name as `operand` or by its flags. Throws `UsageError`. */
export function chosenCluster(flags: { readonly name?: string; readonly data?: string }, operand?: string): Cluster {
  if ([operand, flags.name, flags.data].filter((choice) => choice !== undefined).length > 1) {
    throw new UsageError('choose the cluster once: by its name, or by its directory with --data');
  }
  const name = operand ?? flags.name;
  if (name === undefined) return clusterLayout(resolve(flags.data ?? dataFolderDefault));
  if (!validName.test(name)) {
    throw new UsageError(`a cluster's name has up to 32 lower-case letters, digits and dashes, unlike "${name}"`);
  }
  return { ...clusterLayout(folderOfNamed(name)), name };
}

export function namedClusters(): Cluster[] {
  return [...new Set([homedir(), userHome()].flatMap((home) => entriesOf(homeOfNamed(home))))]
    .filter((name) => validName.test(name))
    .map((name) => chosenCluster({ name }));
}

export function newTemporaryCluster(): Cluster {
  const root = mkdtempSync(temporaryPrefix());
  const caller = sudoCaller();
  if (caller) chownSync(root, caller.uid, caller.gid);
  return clusterLayout(root);
}

/** Only this user's: the folder for temporary files is everybody's. */
export function temporaryClusters(): Cluster[] {
  // On Windows each user has a folder of their own, and every file has the user id 0.
  const owners = [process.getuid?.() ?? 0, sudoCaller()?.uid];
  const prefix = temporaryPrefix();
  return entriesOf(dirname(prefix))
    .filter((entry) => entry.startsWith(basename(prefix)))
    .map((entry) => clusterLayout(join(dirname(prefix), entry)))
    .filter(({ root }) => owners.includes(statSync(root, { throwIfNoEntry: false })?.uid ?? -1));
}

/** In the temporary directory, unless the path of the admin socket would be too long: then in `/tmp`, with a name of that directory's own. */
function temporaryPrefix(): string {
  const prefix = resolve(tmpdir(), 'orrery-tmp-');
  if (fitsSocketAddress(clusterLayout(`${prefix}XXXXXX`).adminSocket)) return prefix;
  return `/tmp/orrery-${createHash('sha256').update(prefix).digest('hex').slice(0, 8)}-`;
}

/** Under sudo it is in the caller's home, unless root has a cluster of that name. */
function folderOfNamed(name: string): string {
  const own = join(homeOfNamed(homedir()), name);
  return existsSync(own) ? own : join(homeOfNamed(userHome()), name);
}

function homeOfNamed(home: string): string {
  return resolve(process.env.XDG_STATE_HOME || join(home, '.local/state'), 'orrery');
}
