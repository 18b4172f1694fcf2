import { isAbsolute, join, relative, resolve } from 'node:path';
import { clusterLayout, flagWords, UsageError } from '@orrery/cluster/basics';
import { FileDisk } from '@orrery/runtime';
import { flagsIn, flagsOf, flagsToRemember, type GivenFlags } from '../options/remembered-flags.ts';
import { lastOptions } from './known-clusters.driver.ts';

/** A JSON array of arguments of `orrery up`. */
const file = 'up-flags.json';

/** `undefined` where the data directory has no cluster yet. Throws `UsageError`. */
export async function rememberedFlags(root: string): Promise<GivenFlags | undefined> {
  const content = await new FileDisk(root).readFile(file);
  if (content === undefined) {
    // Earlier releases stored only the resolved options. Those of a joined node have no bus.
    const options = lastOptions(clusterLayout(root));
    return options?.bus && flagsToRemember(flagsOf(options), process.cwd());
  }
  try {
    const flags = flagsIn(JSON.parse(new TextDecoder().decode(content)));
    return { ...flags, ...(flags.config && { config: resolve(root, flags.config) }) };
  } catch (cause) {
    throw new UsageError(`${join(root, file)} is damaged; delete it to use the options of the last start`, { cause });
  }
}

/** Stores the flags from which the next `orrery up` starts. */
export async function rememberFlags(root: string, flags: GivenFlags): Promise<void> {
  const disk = new FileDisk(root);
  const lasting = flagsToRemember(flags, process.cwd());
  // A file in the data directory moves with it.
  const within = lasting.config && relative(root, lasting.config);
  const moving = within && !within.startsWith('..') && !isAbsolute(within) && { config: within };
  const content = Buffer.from(`${JSON.stringify(flagWords({ ...lasting, ...moving }))}\n`);
  const stored = await disk.readFile(file);
  if (!stored || !content.equals(stored)) await disk.writeFile(file, content);
}
