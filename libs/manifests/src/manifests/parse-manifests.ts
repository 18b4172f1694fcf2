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

/** A document that may be no usable object. Even then, the type and the names of its `object` are strings, if they are set. */
export interface ScannedDocument extends ManifestDocument {
  /** What is wrong with its type, name or namespace, such as `metadata.name not set`. */
  readonly defect?: string;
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

const nameFields = ['name', 'generateName', 'namespace'];

/** The objects of all documents in a YAML or JSON text. `name` stands for the text in errors. */
export function parseManifests(text: Uint8Array | string, name: string): ManifestDocument[] {
  return parseDocuments(text, name).flatMap(({ value, line }, index) =>
    manifestsIn(value, `${name}:${line}, document ${index + 1}`),
  );
}

/** Throws `ManifestError` for the first defect. */
export function withoutDefects(documents: ScannedDocument[]): ManifestDocument[] {
  for (const { origin, defect } of documents) if (defect !== undefined) throw new ManifestError(origin, defect);
  return documents;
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
  return withoutDefects(scanValue(value, origin));
}

/** As `manifestsIn`, with the objects that have a defect. Still throws for what has neither `apiVersion` nor `kind`, and so is no manifest. */
export function scanValue(value: unknown, origin: string): ScannedDocument[] {
  if (!isRecord(value))
    throw new ManifestError(origin, `expected an object with apiVersion and kind, not ${nameOf(value)}`);
  const { apiVersion, kind, items } = value;
  if (typeof kind === 'string' && kind.endsWith('List') && (Array.isArray(items) || items === null)) {
    const implied = kind === 'List' ? {} : { apiVersion, kind: kind.slice(0, -'List'.length) };
    return (items ?? []).flatMap((item: unknown, index) =>
      scanValue(isRecord(item) ? { ...implied, ...item } : item, `${origin}, items[${index}]`),
    );
  }
  const missing = ['apiVersion', 'kind'].filter((field) => !isText(value[field]));
  if (missing.length > 1) throw new ManifestError(origin, `${missing.join(' and ')} not set`);
  const metadata = isRecord(value.metadata) ? value.metadata : {};
  const defect = missing[0] ? `${missing[0]} not set` : metadataDefect(metadata);
  if (defect === undefined) return [{ object: value as unknown as ManifestObject, origin }];
  const names = Object.fromEntries(nameFields.map((field) => [field, textOf(metadata[field])]));
  const type = { apiVersion: textOf(apiVersion) ?? '', kind: textOf(kind) ?? '' };
  return [{ object: { ...value, ...type, metadata: { ...metadata, ...names } }, origin, defect }];
}

function metadataDefect(metadata: Record<string, unknown>): string | undefined {
  for (const field of nameFields) {
    const value = metadata[field] ?? '';
    if (typeof value !== 'string') return `metadata.${field} must be a string, not ${nameOf(value)}: put it in quotes`;
  }
  return isText(metadata.name) || isText(metadata.generateName) ? undefined : 'metadata.name not set';
}

function textOf(value: unknown): string | undefined {
  return value === undefined || typeof value === 'object' ? undefined : String(value);
}

function isText(value: unknown): value is string {
  return typeof value === 'string' && value !== '';
}

function nameOf(value: unknown): string {
  if (value === undefined || value === null) return String(value);
  if (Array.isArray(value)) return 'an array';
  return typeof value === 'object' ? 'an object' : `a ${typeof value}`;
}
