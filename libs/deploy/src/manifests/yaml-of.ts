import { stringify } from 'yaml';

/** One document for each value, as YAML 1.1, in which Kubernetes reads it: a namespace may be called `no`. */
export function yamlOf(...values: object[]): string {
  return values
    .map((value) => stringify(value, { version: '1.1', aliasDuplicateObjects: false, lineWidth: 0 }))
    .join('---\n');
}
