import { dirname, resolve } from 'node:path';
import { readYaml } from '@orrery/api/yaml';
import { UsageError } from '../cluster-plan/usage-error.ts';
import type { ClusterSpec, ConfigFile, SpecField } from '../spec/cluster-spec.ts';
import { type FieldEntry, mapFields, specFields } from '../spec/spec-fields.ts';
import { withAbsolutePaths } from '../spec/spec-flags.ts';
import { isMap } from '../spec/value-kinds.ts';
import { asJson, bytesOf, readingFrom, textOf } from './user-files.driver.ts';

type Document = Readonly<Record<string, unknown>>;

/** Relative to the file, as upstream has it. */
const kubeletPaths = ['staticPodPath', 'imageCredentialProviderConfig', 'imageCredentialProviderBinDir'];

/** The bytes of a file that a field names or contains. Throws `UsageError`. */
export function contentOf(field: SpecField, file: ConfigFile): Buffer {
  if (typeof file === 'string') return bytesOf(file);
  const { kind }: FieldEntry = specFields[field];
  return Buffer.from(kind.file === 'text' ? String(file.text) : `${JSON.stringify(file, undefined, 2)}\n`);
}

/** For messages: the file's path, or the field that contains it. */
export function nameOf(field: SpecField, file: ConfigFile | undefined): string {
  return typeof file === 'string' ? file : field;
}

/**
 * The specification with the contents of the files that `isWanted` selects, and with absolute paths otherwise. A file that cannot be read stays a path,
 * and `problems` says why.
 */
export function withContents(
  spec: ClusterSpec,
  directory: string,
  isWanted: (entry: FieldEntry) => boolean = () => true,
): { spec: ClusterSpec; problems: string[] } {
  const problems: string[] = [];
  const contained = mapFields(withAbsolutePaths(spec, directory), (path, entry, field) => {
    if (!entry.kind.file || typeof path !== 'string' || path === '' || !isWanted(entry)) return path;
    try {
      return entry.kind.file === 'text' ? { text: textOf(path) } : anchored(field, documentAt(path), dirname(path));
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      problems.push(`--${entry.flag}: ${error.message}`);
      return path;
    }
  });
  return { spec: contained, problems };
}

/** The same with all files. Throws `UsageError`. */
export function selfContained(spec: ClusterSpec, directory: string): ClusterSpec {
  const { spec: contained, problems } = withContents(spec, directory);
  if (problems.length > 0) throw new UsageError(problems.join('\n'));
  return contained;
}

/** A document from `directory` that means the same anywhere else. Throws `UsageError`. */
export function anchored(field: SpecField, document: Document, directory: string): Document {
  const absolute = (fields: Document, isPath: (name: string) => boolean) =>
    mapValues(fields, (value, name) =>
      isPath(name) && typeof value === 'string' && value !== '' ? resolve(directory, value) : value,
    );
  if (field === 'kubeletConfig') return absolute(document, (name) => kubeletPaths.includes(name));
  if (field === 'logConfig')
    return mapValues(document, (target) =>
      isMap(target) ? absolute(target, (name) => name.endsWith('File')) : target,
    );
  if (field !== 'admissionControlConfigFile' || !Array.isArray(document.plugins)) return document;
  return { ...document, plugins: document.plugins.map((plugin) => withConfiguration(plugin, directory)) };
}

/** The API server reads the file of a plugin only if that runs, so a missing one stays a path. */
function withConfiguration(plugin: unknown, directory: string): unknown {
  if (!isMap(plugin) || plugin.configuration || typeof plugin.path !== 'string' || plugin.path === '') return plugin;
  const { path, ...others } = plugin;
  try {
    return { ...others, configuration: documentAt(resolve(directory, path)) };
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return { ...others, path: resolve(directory, path) };
  }
}

/** As leniently as the components read it. */
function documentAt(path: string): Document {
  const bytes = bytesOf(path);
  const value = readingFrom(path, () => asJson(readYaml(bytes).value) ?? {});
  if (isMap(value)) return value;
  throw new UsageError(`${path} must contain an object`);
}

function mapValues(fields: Document, change: (value: unknown, name: string) => unknown): Document {
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, change(value, name)]));
}
