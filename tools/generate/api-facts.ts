import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  existsIn,
  factIn,
  nearestIn,
  typedVersion,
  type Versioned,
} from '../../libs/api/src/version/versioned-fact.ts';

/** A field as `types.json` describes it. */
interface FieldFact {
  /** Type: a name, `[]name`, `map<name>` or a scalar such as `integer:int32`. */
  t: string;
  req?: 1;
  /** What JSON makes of a zero value; absent where it leaves the field out. */
  zero?: string;
  /** The version in which its type is described lacks it. */
  isOfOtherVersions?: boolean;
}

export type TypeFact = Versioned<{ type?: string; gvk?: string[]; fields?: Record<string, Versioned<FieldFact>> }>;

export function readFacts<T>(factsFolder: string, file: string): T {
  return JSON.parse(readFileSync(join(factsFolder, file), 'utf8')) as T;
}

/** The types and fields of all versions, each as in `typedVersion` or the closest one that has it. */
export function readAllTypes(factsFolder: string): Record<string, TypeFact> {
  const types = Object.entries(readFacts<Record<string, TypeFact>>(factsFolder, 'types.json')).map(([name, type]) => {
    const version = nearestIn(type, typedVersion);
    const fields = Object.entries(type.fields ?? {}).map(([field, fact]) => [
      field,
      { ...factIn(fact, version), isOfOtherVersions: !existsIn(fact, version) },
    ]);
    return [name, { ...factIn(type, version), ...(type.fields && { fields: Object.fromEntries(fields) }) }];
  });
  return Object.fromEntries(types);
}
