import { readFileSync } from 'node:fs';
import { readYaml } from '@orrery/api/yaml';
import { UsageError } from '../command-line/usage-error.ts';

/** The first document of a YAML or JSON file. Throws `UsageError`. */
export function readDocument(path: string): unknown {
  try {
    const { value, repeatedKeys } = readYaml(readFileSync(path));
    const [repeated] = repeatedKeys;
    if (repeated) throw new SyntaxError(`line ${repeated.line}: ${repeated.key} is given twice`);
    return value;
  } catch (cause) {
    throw new UsageError(`${path}: ${(cause as Error).message}`, { cause });
  }
}
