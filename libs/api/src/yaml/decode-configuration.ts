import { checkShape } from '../schema/check-shape.ts';
import { isRecord } from '../schema/json-object.ts';
import type { TypeSchemas } from '../schema/type-schemas.ts';
import { readYaml } from './read-yaml.ts';
import type { YamlDocument } from './yaml-document.ts';

/** One kind of configuration, in all versions that files may have it in: their fields are the same. */
export interface ConfigurationKind {
  readonly kind: string;
  readonly apiVersions: readonly string[];
  /** The type of its fields in `types`. */
  readonly typeName: string;
  readonly types: TypeSchemas;
  /** Fields that do not exist, or exist twice, are mistakes. Otherwise they count for nothing. */
  readonly isStrict: boolean;
}

/** Why a configuration cannot be read, in the words of upstream's decoder. */
export class ConfigurationFault extends Error {
  override readonly name = 'ConfigurationFault';
}

/** The document names no kind and version, or others than the expected ones. */
export class WrongKindFault extends ConfigurationFault {}

/** Characters of a document that an error shows. */
const shownMax = 256;

/** The document in a file, YAML or JSON. Throws `ConfigurationFault`. */
export function parseConfiguration(source: Uint8Array | string): YamlDocument {
  try {
    return readYaml(source);
  } catch (cause) {
    if (!(cause instanceof SyntaxError)) throw cause;
    throw new ConfigurationFault(`couldn't get version/kind; json parse error: ${cause.message}`, { cause });
  }
}

/** The configuration in a document, without zero values. Throws `ConfigurationFault`. */
export function decodeConfiguration<T extends object>(document: YamlDocument, expected: ConfigurationKind): Partial<T> {
  const { kind, apiVersions, typeName, types, isStrict } = expected;
  const value = document.value ?? {};
  const named = isRecord(value) ? value : {};
  if (!named.kind) throw new WrongKindFault(`Object 'Kind' is missing in '${shown(value)}'`);
  if (!named.apiVersion) throw new WrongKindFault(`Object 'apiVersion' is missing in '${shown(value)}'`);
  if (named.kind !== kind || !apiVersions.some((version) => version === named.apiVersion)) {
    const found = `no kind ${shown(named.kind)} is registered for version ${shown(named.apiVersion)}`;
    throw new WrongKindFault(`${found}: expected ${kind} of ${apiVersions.join(' or ')}`);
  }
  const { pruned, unknownFields, typeErrors } = checkShape(typeName, value, '', types);
  if (typeErrors[0] !== undefined) throw new ConfigurationFault(typeErrors[0]);
  const mistakes = [
    ...document.repeatedKeys.map(({ key, line }) => `line ${line}: key ${JSON.stringify(key)} already set in map`),
    ...unknownFields.map((field) => `unknown field ${JSON.stringify(field)}`),
  ];
  if (isStrict && mistakes.length > 0) throw new ConfigurationFault(`strict decoding error: ${mistakes.join(', ')}`);
  return pruned as Partial<T>;
}

function shown(value: unknown): string {
  return JSON.stringify(value, (_, part) => (typeof part === 'bigint' ? String(part) : part)).slice(0, shownMax);
}
