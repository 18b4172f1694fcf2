import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { decodeText, errorMessage } from '@orrery/runtime';
import { isInDriverContainer } from '../../channels/container-link/relay-client.driver.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import { rememberedFlags } from '../../data-directory/stored-spec.driver.ts';
import type { UpCall } from '../../options/up-flags.ts';
import { directoryOf, isReset } from '../up/up-choices.ts';
import { up } from '../up/up-command.driver.ts';

export const projectFile = 'orrery.yaml';

/** By the text outside of comments, so that a file with a syntax error counts too, and gets its error. `simulation.orrery.dev/v1` is another group. */
export function namesV1(file: string): boolean {
  if (!statSync(file, { throwIfNoEntry: false })?.isFile()) return false;
  return /^[^#\r\n]*(?<![\w.])orrery\.dev\/v1\b/im.test(decodeText(readFileSync(file)));
}

/** Only the command that a user types reads the file of `orrery init`. */
export const upAsTyped = (call: UpCall): Promise<void> => up(withProjectConfig(call));

/** An `orrery up` that makes a new cluster gets the current directory's file of `orrery.dev/v1` as its `--config`. */
export function withProjectConfig(call: UpCall): UpCall {
  const { values, given, terminal } = call;
  if (isReset(values, 'config') || (values.config ?? values.from) !== undefined || isInDriverContainer()) return call;
  try {
    if (!namesV1(projectFile)) return call;
  } catch (error) {
    terminal.warn(`${projectFile} is not used: ${errorMessage(error)}`);
    return call;
  }
  const cluster = directoryOf(call);
  const existing = cluster && existingFlags(cluster);
  if (existing === undefined) {
    terminal.note(`using ${projectFile} of this directory; --reset config starts a cluster without it`);
    return { ...call, values: { ...values, config: projectFile }, given: { ...given, config: projectFile } };
  }
  if (existing.config !== resolve(projectFile))
    terminal.note(`${projectFile} is not used, as the cluster keeps its options; --config ${projectFile} applies it`);
  return call;
}

/** `undefined` for a new cluster. A restored backup has flags before its first start, and a joined worker has none. */
function existingFlags({ root }: Cluster): { readonly config?: string | undefined } | undefined {
  const { docker, resolved, unfilled } = readRecord(root);
  if (docker) return resolved && !unfilled ? { config: docker.files?.config } : undefined;
  return rememberedFlags(root) ?? (resolved && {});
}
