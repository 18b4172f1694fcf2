import { matchesWildcard } from '@orrery/api/simulation';
import { fieldText, unpainted } from '@orrery/history';
import { type Fields, isScheduled } from './object-fields.ts';

/** A cluster's objects by their keys, which those with generated names share. */
export type State = ReadonlyMap<string, readonly Fields[]>;

/** What several runs agree on. */
export interface Baseline {
  readonly state: State;
  /** `KEY PATH` of each value that varies, and `KEY` where the number of objects does. */
  readonly masked: ReadonlySet<string>;
  /** Kinds whose objects have other names in each run, with how many of them there were. */
  readonly renamed: ReadonlyMap<string, readonly number[]>;
}

export interface Difference {
  readonly key: string;
  /** Empty where the number of objects differs. */
  readonly path: string;
  readonly expected: string | undefined;
  readonly actual: string | undefined;
}

const shownMax = 8;

export function baselineOf(runs: readonly State[]): Baseline {
  const [state = new Map(), ...others] = runs;
  const varying = others.flatMap((other) => [...allDifferences(state, other)]);
  const kinds = varying.filter(({ key }) => runs.some((run) => !run.has(key))).map(({ key }) => kindOf(key));
  return {
    state,
    masked: new Set(
      varying.map(({ key, path, expected, actual }) => idOf(key, expected && actual ? path : siblings(path))),
    ),
    renamed: new Map(kinds.map((kind) => [kind, runs.map((run) => countOf(kind, run))])),
  };
}

/** Missing and surplus objects first, and pods and status last: they usually follow from the others. */
export function differencesFrom(
  { state, masked, renamed }: Baseline,
  actual: State,
  ignore: readonly string[] = [],
): Difference[] {
  const isMasked = ({ key, path, expected, actual: value }: Difference) =>
    // An annotation such as `restartedAt` records how the object has come to its state.
    (path.includes('annotations.') && /^(<time>(, )?)+$/.test(`${expected ?? ''}${value ?? ''}`)) ||
    masked.has(key) ||
    (value !== undefined && masked.has(idOf(key, path))) ||
    (!(expected && value) && masked.has(idOf(key, siblings(path)))) ||
    (!state.has(key) && renamed.has(kindOf(key)));
  const counts = [...renamed]
    .filter(([kind, seen]) => !seen.includes(countOf(kind, actual)))
    .map(([kind, [seen]]) => ({
      key: `${kind} *`,
      path: '',
      expected: String(seen),
      actual: String(countOf(kind, actual)),
    }));
  const rank = ({ key, path }: Difference) =>
    (path.startsWith('status') ? 4 : path ? 1 : 0) + (kindOf(key) === 'Pod' ? 2 : 0);
  return [...counts, ...[...allDifferences(state, actual)].filter((one) => !isMasked(one))]
    .filter(({ key, path }) => !isIgnored(ignore, key, path))
    .sort((a, b) => rank(a) - rank(b) || (idOf(a.key, a.path) < idOf(b.key, b.path) ? -1 : 1));
}

export function isIgnored(patterns: readonly string[], key: string, path = ''): boolean {
  return patterns.some((pattern) => matchesWildcard(pattern, key) || matchesWildcard(pattern, idOf(key, path)));
}

/** Without values, so that one bug has one headline. */
export function headlineOf({ key, path, expected, actual }: Difference): string {
  if (path !== '') return `${key} has the wrong ${path}`;
  return Number(actual) < Number(expected) ? `${key} is missing` : `${key} is left over`;
}

/** One line each: `expected → actual`. */
export function differencesText(differences: readonly Difference[]): string {
  const lines = differences.slice(0, shownMax).map(({ key, path, expected: before, actual: after }) => {
    return path === ''
      ? `  ${key}: ${before} → ${after} objects`
      : `  ${key} ${fieldText({ path, before, after }, unpainted)}`;
  });
  return [...lines, ...(differences.length > shownMax ? [`  and ${differences.length - shownMax} more`] : [])].join(
    '\n',
  );
}

export function kindOf(key: string): string {
  return key.slice(0, key.indexOf(' '));
}

function* allDifferences(one: State, other: State): Iterable<Difference> {
  const schedulers = [...one, ...other].flatMap(([key, objects]) =>
    isScheduled(key) ? objects.map((fields) => fields.get('metadata.ownerReferences')) : [],
  );
  for (const key of new Set([...one.keys(), ...other.keys()])) {
    if (isScheduled(key)) continue;
    const [left, right] = [one.get(key) ?? [], other.get(key) ?? []];
    if (left.length !== right.length) {
      yield { key, path: '', expected: String(left.length), actual: String(right.length) };
      continue;
    }
    for (const path of new Set([...left, ...right].flatMap((fields) => [...fields.keys()]))) {
      if (path.startsWith('status') && schedulers.includes(kindOf(key))) continue;
      const [expected, actual] = [valuesAt(left, path), valuesAt(right, path)];
      if (expected !== actual) yield { key, path, expected, actual };
    }
  }
}

function valuesAt(objects: readonly Fields[], path: string): string | undefined {
  const values = objects.flatMap((fields) => fields.get(path) ?? []);
  return values.length === 0 ? undefined : values.sort().join(', ');
}

/** Stands for a path and those beside it, in a list or map whose keys vary, such as pod names. */
function siblings(path: string): string {
  return path.includes('[') ? path.replace(/\[[^\]]*\]/g, '[*]') : path.replace(/\.[^.]*$/, '.*');
}

function countOf(kind: string, state: State): number {
  return [...state].reduce(
    (sum, [key, objects]) => sum + (kindOf(key) === kind && !isScheduled(key) ? objects.length : 0),
    0,
  );
}

export function idOf(key: string, path: string): string {
  return path === '' ? key : `${key} ${path}`;
}

export function isMissing({ path, expected, actual }: Difference): boolean {
  return path === '' && Number(actual) < Number(expected);
}
