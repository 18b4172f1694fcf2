import { isRecord } from '@orrery/api/objects';
import { type ClusterAccess, type CredentialPlugin, type CredentialSource, KubeconfigError } from './cluster-access.ts';

/** Reads a file that a kubeconfig names. */
export type FileReader = (path: string) => string;

/** What a kubeconfig can use of the machine. Without `readFile` everything must be embedded; without the others, credentials never change. */
export interface KubeconfigOrigin {
  readonly readFile?: FileReader;
  /** `token` is what the file has now. */
  readonly tokenFile?: (path: string, token: string) => CredentialSource;
  readonly plugin?: (plugin: CredentialPlugin, cluster: ClusterAccess | undefined) => CredentialSource;
}

/** A cluster, user or context of a kubeconfig, or an object in one. A field of the wrong type is a `KubeconfigError`: ignoring it would change the user. */
export class KubeconfigEntry {
  constructor(
    /** `user "admin"`. */
    private readonly label: string,
    readonly fields: Readonly<Record<string, unknown>>,
    readonly origin: KubeconfigOrigin,
  ) {}

  /** `undefined` where it is empty. */
  text(name: string): string | undefined {
    return this.field(name, 'a string', isText) || undefined;
  }

  texts(name: string): string[] {
    return this.field(name, 'a list of strings', listOf(isText)) ?? [];
  }

  flag(name: string): boolean {
    return this.field(name, 'true or false', (value) => typeof value === 'boolean') ?? false;
  }

  object(name: string): KubeconfigEntry | undefined {
    const fields = this.field(name, 'an object', isRecord);
    return fields && new KubeconfigEntry(`${this.label}: ${name}`, fields, this.origin);
  }

  objects(name: string): KubeconfigEntry[] {
    const list = this.field(name, 'a list of objects', listOf(isRecord)) ?? [];
    return list.map((fields) => new KubeconfigEntry(`${this.label}: ${name}`, fields, this.origin));
  }

  /** What `NAME-data` has in base64, or the content of the file `NAME`. */
  content(name: string): string | undefined {
    const data = this.text(`${name}-data`);
    return data === undefined ? this.file(name) : Buffer.from(data, 'base64').toString('utf8');
  }

  file(name: string): string | undefined {
    const path = this.text(name);
    if (path === undefined) return undefined;
    if (this.origin.readFile) return this.origin.readFile(path);
    throw this.error(
      `${name} is a file name; use readKubeconfigFile, or embed it with "kubectl config view --raw --flatten"`,
    );
  }

  error(problem: string): KubeconfigError {
    return new KubeconfigError(`${this.label}: ${problem}`);
  }

  private field<T>(name: string, type: string, is: (value: unknown) => value is T): T | undefined {
    const value = this.fields[name] ?? undefined;
    if (value === undefined || is(value)) return value;
    throw this.error(`${name} must be ${type}`);
  }
}

function isText(value: unknown): value is string {
  return typeof value === 'string';
}

function listOf<T>(is: (value: unknown) => value is T): (value: unknown) => value is T[] {
  return (value): value is T[] => Array.isArray(value) && value.every(is);
}
