import { type ClusterSpec, mapFields, specHeader } from '@orrery/cluster/basics';
import { stringify } from 'yaml';

/** The file that `--config` reads. That is YAML 1.1, in which `no` and `on` need quotes. */
export function specText(spec: ClusterSpec): string {
  return stringify(
    { ...specHeader, ...mapFields(spec) },
    { version: '1.1', aliasDuplicateObjects: false, lineWidth: 0 },
  );
}
