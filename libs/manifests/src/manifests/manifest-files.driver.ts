import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { isRecord } from '@orrery/api/objects';
import { decodeText } from '@orrery/runtime';
import { scanWithTemplates } from './helm-output.ts';
import {
  type ManifestDocument,
  ManifestError,
  parseDocuments,
  type ScannedDocument,
  withoutDefects,
} from './parse-manifests.ts';

const fileBytesMax = 64 * 1024 * 1024;
const manifestName = /\.(ya?ml|json)$/i;
const typeFields = ['apiVersion', 'kind'];
export const kustomizationNames = ['kustomization.yaml', 'kustomization.yml', 'Kustomization'];
/** Fields of a kustomization that change no object. */
const plainKustomizationFields = ['apiVersion', 'kind', 'metadata', 'resources', 'configurations'];

/**
 * The objects of a file, or of all `.yaml`, `.yml` and `.json` files in and below a directory, in the order of their names. A directory with a kustomization
 * gives what that lists. Synchronous, so that no virtual time passes meanwhile. Throws `ManifestError`.
 */
export function readManifestPath(path: string): ManifestDocument[] {
  return withoutDefects(scanManifestPath(path));
}

/** Is told of a file in a directory that is no manifest, such as a chart's values. Without it, such a file is an error. */
export type OtherFile = (path: string) => void;

/** As `readManifestPath`, with the objects that have a defect. */
export function scanManifestPath(path: string, onOtherFile?: OtherFile): ScannedDocument[] {
  return readPath(path, [], onOtherFile);
}

/** `ancestors`: real paths of the directories that have led here. */
function readPath(path: string, ancestors: readonly string[], onOtherFile?: OtherFile): ScannedDocument[] {
  if (isDirectory(path)) return readDirectory(path, ancestors, onOtherFile);
  if (kustomizationNames.includes(basename(path))) return readDirectory(dirname(path), ancestors, onOtherFile);
  const bytes = readFile(path);
  if (onOtherFile === undefined || ancestors.length === 0) return scanWithTemplates(bytes, path);
  try {
    return scanWithTemplates(bytes, path);
  } catch (error) {
    if (!(error instanceof ManifestError) || mayBeManifest(bytes, path)) throw error;
    onOtherFile(path);
    return [];
  }
}

/** A manifest with a mistake must not pass for another file. */
function mayBeManifest(bytes: Uint8Array, path: string): boolean {
  try {
    const documents = parseDocuments(bytes, path, { isGenerated: true });
    return documents.some(({ value }) =>
      [value].flat().some((one) => isRecord(one) && typeFields.some((field) => field in one)),
    );
  } catch {
    return /apiVersion/.test(decodeText(bytes));
  }
}

function readDirectory(path: string, ancestors: readonly string[], onOtherFile?: OtherFile): ScannedDocument[] {
  const real = attempt(path, () => realpathSync(path));
  if (ancestors.includes(real)) throw new ManifestError(path, 'the directory includes itself');
  // What a kustomization lists is meant to be a manifest.
  const isListed = kustomizationNames.some((name) => existsSync(join(path, name)));
  return entriesOf(path).flatMap((entry) => readPath(entry, [...ancestors, real], isListed ? undefined : onOtherFile));
}

function entriesOf(directory: string): string[] {
  const names = attempt(directory, () => readdirSync(directory)).sort();
  if (names.includes('Chart.yaml'))
    throw new ManifestError(directory, 'this is a Helm chart: pass the output of "helm template" instead');
  const kustomization = kustomizationNames.find((name) => names.includes(name));
  if (kustomization !== undefined) return resourcesOf(join(directory, kustomization));
  return names
    .filter((name) => !name.startsWith('.') && name !== 'node_modules')
    .map((name) => join(directory, name))
    .filter((path) => manifestName.test(path) || statSync(path, { throwIfNoEntry: false })?.isDirectory());
}

/** Refuses a kustomization that patches or generates objects: its resources alone would be other objects than its author's. */
function resourcesOf(file: string): string[] {
  const value = parseDocuments(readFile(file), file)[0]?.value ?? {};
  const resources = isRecord(value) ? (value.resources ?? []) : undefined;
  if (!Array.isArray(resources) || !resources.every((resource) => typeof resource === 'string'))
    throw new ManifestError(file, 'expected a kustomization whose "resources" are paths');
  const [transformation] =
    Object.entries(value).find(([field, given]) => !plainKustomizationFields.includes(field) && !isEmpty(given)) ?? [];
  if (transformation !== undefined) {
    throw new ManifestError(
      file,
      `"${transformation}" needs kustomize: pass the output of "kubectl kustomize", or the files themselves`,
    );
  }
  return resources.map((resource) =>
    isAbsolute(resource) || isUrl(resource) ? resource : join(dirname(file), resource),
  );
}

function isEmpty(value: unknown): boolean {
  return value === null || (Array.isArray(value) && value.length === 0);
}

function isUrl(path: string): boolean {
  return /^https?:\/\//.test(path);
}

export function isDirectory(path: string): boolean {
  if (isUrl(path)) throw new ManifestError(path, 'URLs are not fetched: download the file first');
  return attempt(path, () => statSync(path)).isDirectory();
}

function readFile(path: string): Uint8Array {
  if (attempt(path, () => statSync(path)).size > fileBytesMax)
    throw new ManifestError(path, `the file is larger than ${fileBytesMax / 2 ** 20} MiB`);
  return attempt(path, () => readFileSync(path));
}

/** Turns an error of the file system into a `ManifestError`. */
export function attempt<T>(path: string, access: () => T): T {
  try {
    return access();
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    const place = isAbsolute(path) ? '' : ` in ${resolve()}`;
    throw new ManifestError(path, code === 'ENOENT' ? `no such file or directory${place}` : message, { cause });
  }
}
