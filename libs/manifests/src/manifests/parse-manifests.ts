import { isRecord } from '@orrery/api/objects';
import { checkSpaces, type LocatedYamlDocument, readYamlDocuments } from '@orrery/api/yaml';

/** An object of a manifest. Only `apiVersion`, `kind` and the presence of a name have been checked. */
export interface ManifestObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name?: string; readonly generateName?: string; readonly namespace?: string };
}

export interface ManifestDocument {
  readonly object: ManifestObject;
  /** Where it was read, for errors: `config/rbac.yaml:12, document 2`. */
  readonly origin: string;
}

/** A manifest cannot be read or applied. Where the API server refused it, `cause` is the `ApiError`. */
export class ManifestError extends Error {
  override readonly name = 'ManifestError';

  constructor(
    /** Where the input is wrong, such as a file and line. */
    readonly origin: string,
    problem: string,
    options?: ErrorOptions,
  ) {
    super(`${origin}: ${problem}`, options);
  }
}

/** The objects of all documents in a YAML or JSON text. `name` stands for the text in errors. */
export function parseManifests(text: Uint8Array | string, name: string): ManifestDocument[] {
  return parseDocuments(text, name).flatMap(({ value, line }, index) =>
    manifestsIn(value, `${name}:${line}, document ${index + 1}`),
  );
}

/** Throws `ManifestError` for what is not YAML, and for misplaced no-break spaces unless the text `isGenerated`, so that the user cannot edit it. */
export function parseDocuments(
  text: Uint8Array | string,
  name: string,
  { isGenerated = false } = {},
): LocatedYamlDocument[] {
  try {
    const documents = readYamlDocuments(text);
    if (!isGenerated) checkSpaces(text);
    return documents;
  } catch (cause) {
    if (cause instanceof SyntaxError) throw new ManifestError(name, cause.message, { cause });
    throw cause;
  }
}

/** The object itself, or the items of a `List`. Items of a typed list such as `PodList` may leave out their kind. */
export function manifestsIn(value: unknown, origin: string): ManifestDocument[] {
  if (!isRecord(value))
    throw new ManifestError(origin, `expected an object with apiVersion and kind, not ${nameOf(value)}`);
  const { apiVersion, kind, items } = value;
  if (typeof kind === 'string' && kind.endsWith('List') && (Array.isArray(items) || items === null)) {
    const implied = kind === 'List' ? {} : { apiVersion, kind: kind.slice(0, -'List'.length) };
    return (items ?? []).flatMap((item: unknown, index) =>
      manifestsIn(isRecord(item) ? { ...implied, ...item } : item, `${origin}, items[${index}]`),
    );
  }
  const missing = ['apiVersion', 'kind'].filter((field) => !isText(value[field]));
  if (missing.length > 0) throw new ManifestError(origin, `${missing.join(' and ')} not set`);
  checkMetadata(isRecord(value.metadata) ? value.metadata : {}, origin);
  return [{ object: value as unknown as ManifestObject, origin }];
}

function checkMetadata(metadata: Record<string, unknown>, origin: string): void {
  for (const field of ['name', 'generateName', 'namespace']) {
    const value = metadata[field] ?? '';
    if (typeof value !== 'string')
      throw new ManifestError(origin, `metadata.${field} must be a string, not ${nameOf(value)}: put it in quotes`);
  }
  if (!isText(metadata.name) && !isText(metadata.generateName))
    throw new ManifestError(origin, 'metadata.name not set');
}

function isText(value: unknown): value is string {
  return typeof value === 'string' && value !== '';
}

function nameOf(value: unknown): string {
  if (value === undefined || value === null) return String(value);
  if (Array.isArray(value)) return 'an array';
  return typeof value === 'object' ? 'an object' : `a ${typeof value}`;
}
