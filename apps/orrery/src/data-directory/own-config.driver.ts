import { join } from 'node:path';
import type { ClusterSpec } from '@orrery/cluster/basics';
import { FileDisk } from '@orrery/runtime';
import { specText } from '../options/spec-text.ts';
import { rememberedFlags, rememberFlags } from './flags-file.driver.ts';

const file = 'cluster.yaml';

/** Whether the cluster was started with `--config`, so that its copies keep its configuration. */
export async function hasConfig(root: string): Promise<boolean> {
  return (await rememberedFlags(root))?.config !== undefined;
}

/** Gives a copy its specification as a file in its data directory, from which `orrery up` starts it. Returns its path. */
export async function writeOwnConfig(root: string, spec: ClusterSpec): Promise<string> {
  await new FileDisk(root).writeFile(file, Buffer.from(specText(spec)));
  await rememberFlags(root, { config: join(root, file) });
  return join(root, file);
}
