import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readYaml } from '@orrery/api/yaml';
import { type ClusterSpec, fieldOfFlag, listed, specFields, withoutFields } from '@orrery/cluster/basics';
import { replaceFile } from '@orrery/runtime';
import { hasOtherServers } from '../../data-directory/record-file.driver.ts';
import { ownConfigFile, rememberedFlags } from '../../data-directory/stored-spec.driver.ts';
import { specText } from '../../options/spec-text.ts';

/** A fork or a restored backup remembers its options in a file of its own, from which `--reset` removes them for good. Keys stay, because it may have their only copy, and servers share their file. */
export async function resetOwnConfig(root: string, reset: readonly string[]): Promise<void> {
  const path = join(root, ownConfigFile);
  const fields = reset
    .flatMap(listed)
    .flatMap((flag) => fieldOfFlag(flag) ?? [])
    .filter((field) => !('isSecret' in specFields[field]));
  if (fields.length === 0 || hasOtherServers(root) || rememberedFlags(root)?.config !== path) return;
  const spec = readYaml(await readFile(path)).value as ClusterSpec;
  if (fields.some((field) => field in spec)) await replaceFile(path, specText(withoutFields(spec, fields)));
}
