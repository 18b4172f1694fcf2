import { isRecord } from '@orrery/api/objects';
import { type ManifestDocument, ManifestError, manifestsIn } from '../manifests/parse-manifests.ts';
import { contentOf, impliedTypeOf, logOf, namespaceOf } from './bundle-layout.ts';
import { decodeDump, dumpDocuments, splitLogs } from './dump-text.ts';

/** Just below the longest string of V8. */
export const dumpFileBytesMax = 500 * 2 ** 20;
const objectBytesMax = 2 ** 30;
const membersMax = 500_000;
const logBytesMax = 2048;
const podLogsBytesMax = 2 ** 24;

/** Collects the objects and logs of dumps from the bytes of their files. Its methods throw `ManifestError`. */
export class ClusterDump {
  readonly sources: ManifestDocument[] = [];
  /** The API server's `gitVersion`. */
  version: string | undefined;
  /** The typed lists, including empty ones. */
  readonly listed: { kind: string; namespace: string | undefined }[] = [];
  /** The end of each container's log, by `NAMESPACE/POD/CONTAINER`. */
  readonly logs = new Map<string, { current?: string; previous?: string }>();
  /** Errors of the members that were skipped. */
  readonly unreadable: string[] = [];
  /** The number of JSON and YAML members that hold no objects. */
  otherFiles = 0;
  private members = 0;
  private objectBytes = 0;

  /** A file that the user has named: anything but objects is an error. */
  addFile(bytes: Uint8Array, name: string): void {
    for (const { value, origin } of dumpDocuments(this.takeLogs(decodeDump(bytes)), name))
      if (!this.takeVersion(value)) this.addDocument(value, origin, undefined);
  }

  /** Counts a member of a directory or archive against the limits, and returns how many bytes from its end `addMember` needs. */
  admit(path: string, size: number, name: string): number {
    if (++this.members > membersMax) throw new ManifestError(name, `the input has more than ${membersMax} files`);
    const content = contentOf(path);
    if (content === undefined) return 0;
    if (content !== 'objects') return Math.min(size, content === 'log' ? logBytesMax : podLogsBytesMax);
    checkFileSize(size, name);
    this.objectBytes += size;
    if (this.objectBytes > objectBytesMax)
      throw new ManifestError(name, 'the input has more than 1 GiB of JSON and YAML');
    return size;
  }

  /** `path` gives the member its meaning, and `name` is for errors. */
  addMember(path: string, bytes: Uint8Array, name: string): void {
    const log = logOf(path);
    if (log) this.addLog(log.container, log.isPrevious ? 'previous' : 'current', decodeDump(bytes));
    else if (contentOf(path) === 'logs') this.takeLogs(decodeDump(bytes));
    else this.addObjects(path, this.takeLogs(decodeDump(bytes)), name);
  }

  private addObjects(path: string, text: string, name: string): void {
    try {
      const documents = dumpDocuments(text, name).filter(({ value }) => !this.takeVersion(value));
      const lists = documents.map(({ value, origin }) => ({ value: withType(value, path), origin }));
      const wanted = lists.filter(({ value }) => holdsObjects(value));
      if (wanted.length === 0 && documents.length > 0) this.otherFiles++;
      for (const { value, origin } of wanted) this.addDocument(value, origin, namespaceOf(path));
    } catch (error) {
      if (!(error instanceof ManifestError)) throw error;
      this.unreadable.push(error.message);
    }
  }

  private addDocument(value: unknown, origin: string, namespace: string | undefined): void {
    const found = manifestsIn(Array.isArray(value) ? { kind: 'List', items: value } : value, origin);
    for (const source of found) this.sources.push(source);
    const [, kind] = /^(.+)List$/.exec(isRecord(value) && 'items' in value ? String(value.kind) : '') ?? [];
    if (kind === undefined || (found.length === 0 && namespace === undefined)) return;
    const namespaces = new Set(found.map(({ object }) => object.metadata.namespace));
    for (const one of found.length > 0 ? namespaces : [namespace]) this.listed.push({ kind, namespace: one });
  }

  /** From `/version`, `kubectl version` or a support bundle's `cluster_version.json`. */
  private takeVersion(value: unknown): boolean {
    if (!isRecord(value) || 'kind' in value) return false;
    const { gitVersion } = Object(value.serverVersion ?? value.info ?? value);
    if (typeof gitVersion === 'string') this.version ??= gitVersion;
    return typeof gitVersion === 'string';
  }

  private takeLogs(text: string): string {
    const { rest, logs } = splitLogs(text);
    for (const [container, log] of logs) this.addLog(container, 'current', log);
    return rest;
  }

  private addLog(container: string, run: 'current' | 'previous', text: string): void {
    const end = Buffer.from(text.slice(-logBytesMax));
    const lines = end.length < logBytesMax ? end.toString() : end.toString().replace(/^.*\n(?=.)/, '');
    this.logs.set(container, { ...this.logs.get(container), [run]: lines });
  }
}

export function checkFileSize(size: number, name: string): void {
  if (size > dumpFileBytesMax)
    throw new ManifestError(name, `the file is larger than ${dumpFileBytesMax / 2 ** 20} MiB`);
}

function withType(value: unknown, path: string): unknown {
  const type = impliedTypeOf(path);
  const items = isRecord(value) && !value.kind ? value.items : value;
  return type && Array.isArray(items) ? { ...type, kind: `${type.kind}List`, items } : value;
}

function holdsObjects(value: unknown): boolean {
  const { kind, items, metadata } = Object(Array.isArray(value) ? value[0] : value);
  return typeof kind === 'string' && (items !== undefined || typeof metadata?.name === 'string');
}
