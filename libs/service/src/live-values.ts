/** Values that a running service takes from a second file: credentials, certificates and permissions. */
import { ServiceFileError } from './service-file.ts';

const ending = '.live.json';

/** The file with the live values of a configuration file. */
export function liveFileOf(path: string): string {
  return path.replace(/(\.json)?$/, ending);
}

export function isLiveFile(path: string): boolean {
  return path.endsWith(ending);
}

/** What a configuration file has in place of the value. */
export function liveReference(name: string): string {
  return `$(live:${name})`;
}

/** A copy of `file` with the values that it refers to. Throws `ServiceFileError`. */
export function withLiveValues(file: object, values: Readonly<Record<string, unknown>>, source: string): object {
  return JSON.parse(JSON.stringify(file), (_, value: unknown) => {
    const [, name] = (typeof value === 'string' && /^\$\(live:(.+)\)$/.exec(value)) || [];
    if (name === undefined) return value;
    if (Object.hasOwn(values, name)) return values[name];
    throw new ServiceFileError(`${source} has no value "${name}"`);
  });
}
