import type { ClusterSpec, SpecField } from './cluster-spec.ts';
import { type FieldEntry, fieldEntries, mapFields, specFields } from './spec-fields.ts';
import { toggleOnByDefault } from './value-kinds.ts';

/** Flags as a command line parser returns them, by name. */
export type FlagValues = Readonly<Record<string, string | boolean | readonly string[] | undefined>>;

/** The fields that these flags set; other flags are ignored. Throws `UsageError`. */
export function specOfFlags(flags: FlagValues): ClusterSpec {
  return Object.fromEntries(
    fieldEntries.flatMap(([field, { flag, kind }]) => {
      const given = flags[flag];
      // A parser returns `false` for a switch that was left out, unless that is on by default.
      if (given === undefined || (given === false && kind !== toggleOnByDefault)) return [];
      return [[field, kind.parse([given].flat().map(String), `--${flag}`)]];
    }),
  );
}

/** The reverse. Files that are given by their content have no flag. */
export function flagsOfSpec(spec: ClusterSpec): FlagValues {
  return Object.fromEntries(
    fieldEntries.flatMap(([field, { flag, kind }]) => {
      const words = spec[field] === undefined ? [] : kind.words(spec[field]);
      if (words.length === 0) return [];
      return [[flag, kind.flag === 'repeated' ? words : kind.flag === 'switch' ? words[0] === 'true' : words[0]]];
    }),
  );
}

/** As on a command line, one word each: `--nodes=3`. */
export function flagWords(flags: FlagValues): string[] {
  return Object.entries(flags).flatMap(([name, value]) =>
    [value ?? []].flat().map((one) => (one === true ? `--${name}` : `--${name}=${one}`)),
  );
}

/** For messages: `--processes`, and with the value where that is one of a few: `--topology ha`. */
export function flagText(field: SpecField, spec: ClusterSpec): string {
  const { flag, kind }: FieldEntry = specFields[field];
  if (kind === toggleOnByDefault && spec[field] === false) return `--${flag}=false`;
  return 'enum' in kind.schema && spec[field] !== undefined ? `--${flag} ${spec[field]}` : `--${flag}`;
}

export function withAbsolutePaths(spec: ClusterSpec, directory: string): ClusterSpec {
  return mapFields(spec, (value, entry) => absoluteValue(value, entry, directory));
}

/** For the value of a field or of its flag. */
export function absoluteValue<T>(value: T, { kind: { absolute } }: FieldEntry, directory: string): T {
  if (absolute === undefined) return value;
  if (Array.isArray(value)) return value.map((word) => absolute(word, directory)) as T;
  return typeof value === 'string' ? (absolute(value, directory) as T) : value;
}
