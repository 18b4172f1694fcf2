import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { type ClusterSpec, writtenSpec } from '@orrery/cluster';
import { type ConfigFile, fieldEntries, mapFields } from '@orrery/cluster/basics';
import { contentOf, withContents } from '@orrery/cluster/user-files';
import { errorMessage, FileDisk } from '@orrery/runtime';
import { configFileOf } from '../../data-directory/cluster-entries.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { JoinError } from '../node-bootstrap/join-error.ts';
import type { Admission } from './server-requests.ts';

/** Throws `JoinError` where this host lacks a file that the cluster's specification needs, and does not contain. */
export function checkCopiedSpec(spec: ClusterSpec): void {
  // Modules have dependencies, so they are not copied.
  const { userServices = [], schedulerPlugins = [] } = spec;
  const missing = [...userServices, ...schedulerPlugins.map((plugin) => plugin.replace(/^[^=]*=/, ''))].find(
    (file) => !existsSync(file),
  );
  if (missing) throw new JoinError(`the cluster's servers run ${missing}; install it at that path on this host`);
  try {
    writtenSpec(mapFields(spec), '/', (field) => `the cluster's ${field}`);
  } catch (cause) {
    const cure = 'the files that it names are not copied, so install them at the same paths on this host';
    throw new JoinError(`${errorMessage(cause)}; ${cure}`, { cause });
  }
}

/** The API server reloads only a file of its own. That is the admitting server's path, if this host has the same content there, or else a copy in `root`. */
export async function withReloadedFiles(
  root: string,
  { spec, paths = {} }: Pick<Admission, 'spec' | 'paths'>,
  terminal: Terminal,
): Promise<ClusterSpec> {
  const files: Record<string, string> = {};
  for (const [field, { flag, isReloaded }] of fieldEntries) {
    const content = spec[field] as ConfigFile | undefined;
    if (!isReloaded || typeof content !== 'object') continue;
    const name = configFileOf(flag);
    const path = paths[field]?.endsWith(name) ? undefined : paths[field];
    const isShared = path && isDeepStrictEqual(withContents({ [field]: path }, '/').spec[field], content);
    files[field] = isShared ? path : name;
    if (isShared) continue;
    await new FileDisk(root).writeFile(name, contentOf(field, content));
    if (path)
      terminal.warn(`this host has no equal copy of ${path}; make later changes of --${flag} in ${join(root, name)}`);
  }
  return { ...spec, ...files };
}
