/** A document of a YAML text, as JSON values. Integers that a number would round are bigint. */
export interface YamlDocument {
  readonly value: unknown;
  /** Keys that a map names twice; the last one counts. */
  readonly repeatedKeys: readonly RepeatedKey[];
}

export interface LocatedYamlDocument extends YamlDocument {
  /** Where its value begins in the text, from 1. */
  readonly line: number;
}

export interface RepeatedKey {
  readonly key: string;
  readonly line: number;
}
