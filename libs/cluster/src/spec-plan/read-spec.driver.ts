import { dirname, resolve } from 'node:path';
import { decodeText, didYouMean, errorMessage } from '@orrery/runtime';
import { isScalar, isMap as isYamlMap, LineCounter, parseDocument } from 'yaml';
import { UsageError } from '../cluster-plan/usage-error.ts';
import { type ClusterSpec, type SpecField, specApiVersions, specHeader } from '../spec/cluster-spec.ts';
import { SpecError } from '../spec/spec-error.ts';
import { type FieldEntry, fieldEntries, specFields } from '../spec/spec-fields.ts';
import { absoluteValue } from '../spec/spec-flags.ts';
import { isMap } from '../spec/value-kinds.ts';
import { anchored, contentOf } from '../spec-files/file-contents.driver.ts';
import { bytesOf, documentsOf } from '../spec-files/user-files.driver.ts';
import { checkServiceFiles } from './check-service-files.ts';
import { shapeOf } from './shape-of.ts';

/** A specification that a user wrote, with absolute paths. */
export interface WrittenSpec {
  readonly spec: ClusterSpec;
  /** Runs `check` on a specification that includes this one. A `SpecError` about a field that `overrides` lacks then names the line. */
  locating<T>(overrides: ClusterSpec, check: () => T): T;
}

const headerValues = { kind: [specHeader.kind], apiVersion: specApiVersions };

/** Reads the file of `--config`. Throws `UsageError`, which names the line. */
export function readSpec(file: string): WrittenSpec {
  const [document, surplus] = documentsOf(file);
  if (surplus !== undefined) throw new UsageError(`${file} must contain one YAML document`);
  if (!isMap(document))
    throw new UsageError(`${file} must begin with "apiVersion: ${specHeader.apiVersion}" and "kind: Cluster"`);
  const placeOf = (key: string) => `${file}:${lineOf(key, file)}`;
  for (const [key, values] of Object.entries(headerValues)) {
    if (values.some((value) => value === document[key])) continue;
    const found = key in document ? `, not ${JSON.stringify(document[key])}` : '';
    const advice = String(document.apiVersion).startsWith('kind.x-k8s.io') ? "; orrery kind reads kind's files" : '';
    throw new UsageError(`${placeOf(key)}: ${key} must be ${values.join(' or ')}${found}${advice}`);
  }
  return writtenSpec(document, dirname(resolve(file)), placeOf);
}

/** Checks the fields of a document, whose paths are relative to `directory`. `placeOf` says where a key is written. Throws `UsageError`. */
export function writtenSpec(document: object, directory: string, placeOf: (key: string) => string): WrittenSpec {
  const at = <T>(key: string, work: () => T): T => {
    try {
      return work();
    } catch (cause) {
      throw new UsageError(`${placeOf(key)}: ${errorMessage(cause)}`, { cause });
    }
  };
  const entries = Object.entries(document).filter(([key]) => !Object.hasOwn(specHeader, key) && key !== '$schema');
  const spec: ClusterSpec = Object.fromEntries(
    entries.flatMap(([key, value]) => at(key, () => fieldOf(key, value, directory))),
  );
  for (const [field, { kind }] of fieldEntries)
    if (spec[field] && (kind.file || field === 'otlpEndpoint' || field === 'storage'))
      at(field, () => checkContent(field, spec));
  const locating = <T>(overrides: ClusterSpec, check: () => T): T => {
    try {
      return check();
    } catch (cause) {
      if (!(cause instanceof SpecError && cause.field in spec) || cause.field in overrides) throw cause;
      throw new UsageError(`${placeOf(cause.field)}: ${cause.field}: ${cause.message}`, { cause });
    }
  };
  return { spec, locating };
}

/** A key without a value is left out. */
function fieldOf(key: string, value: unknown, directory: string): [SpecField, unknown][] {
  if (!Object.hasOwn(specFields, key)) throw new UsageError(`unknown field "${key}"${nearestField(key)}`);
  if (value === null || value === undefined) return [];
  const field = key as SpecField;
  const entry: FieldEntry = specFields[field];
  const { kind, isSecret } = entry;
  if (!kind.accepts(value))
    throw new UsageError(`${field} must be ${kind.type}${isSecret ? '' : `, not ${JSON.stringify(value)}`}`);
  if (kind.file && isMap(value)) return [[field, anchored(field, value, directory)]];
  return [[field, absoluteValue(kind.parse(kind.words(value), field), entry, directory)]];
}

/** A key may be the field's flag, in any spelling. */
function nearestField(key: string): string {
  const plain = (name: string) => name.replace(/[-_]/g, '').toLowerCase();
  const names = new Map(fieldEntries.flatMap(([field, { flag }]) => [flag, field].map((name) => [plain(name), field])));
  const exact = names.get(plain(key));
  if (exact) return `; did you mean "${exact}"?`;
  const fields = fieldEntries.map(([field]) => field).sort((a, b) => a.length - b.length);
  return didYouMean(plain(key), fields) || '; orrery config schema lists the fields';
}

/** With the component's own reader, so that a mistake in a file or a URL is reported before anything starts. */
function checkContent(field: SpecField, spec: ClusterSpec): void {
  const { enableAdmissionPlugins, disableAdmissionPlugins, logElasticsearch, logOtlp, logLoki } = spec;
  const context = { enableAdmissionPlugins, disableAdmissionPlugins, logElasticsearch, logOtlp, logLoki };
  shapeOf({ ...context, [field]: spec[field] });
  checkServiceFiles(field, () => contentOf(field, spec[field] as string));
}

/** Of a top-level key. One that is missing or merged in gets the first line. */
function lineOf(key: string, file: string): number {
  const lineCounter = new LineCounter();
  const { contents } = parseDocument(decodeText(bytesOf(file)), { lineCounter, uniqueKeys: false });
  const keys = isYamlMap(contents) ? contents.items.map((pair) => pair.key) : [];
  const found = keys.find((one) => isScalar(one) && String(one.value) === key);
  return lineCounter.linePos(found?.range[0] ?? contents?.range[0] ?? 0).line;
}
