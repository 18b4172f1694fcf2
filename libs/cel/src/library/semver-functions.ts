import { types } from '../types/cel-type.ts';
import { type CelValue, OpaqueValue } from '../values/cel-value.ts';
import { CelRuntimeError } from '../values/runtime-errors.ts';
import { type CelLibrary, fn, method, orderingMethods } from './cel-function.ts';
import { int as checkedInt } from './int-range.ts';

const { bool, int, string } = types;
const semverType = types.opaque('kubernetes.Semver');
const shape = /^([^.]*)\.([^.]*)\.([^+-]*)(?:-([^+]*))?(?:\+(.*))?$/s;

class SemverValue extends OpaqueValue {
  override readonly typeName = 'kubernetes.Semver';

  constructor(
    /** Major, minor and patch. */
    readonly numbers: readonly [bigint, bigint, bigint],
    readonly preRelease: readonly string[],
  ) {
    super();
  }

  override equals(other: CelValue): boolean {
    return other instanceof SemverValue && compare(this, other) === 0;
  }

  override toString(): string {
    return this.numbers.join('.') + (this.preRelease.length === 0 ? '' : `-${this.preRelease.join('.')}`);
  }
}

/** A version for an expression; throws `CelRuntimeError` where the text is none. */
export function semverValue(text: string): CelValue {
  return parse(text);
}

/** Semantic versions, as semver.org orders them. */
export const semverFunctions: CelLibrary = [
  fn('semver', 'string_to_semver', [string], semverType, semverValue),
  fn('semver', 'string_bool_to_semver', [string, bool], semverType, (text: string, normal: boolean) =>
    parse(text, normal),
  ),
  fn('isSemver', 'is_semver_string', [string], bool, (text: string) => typeof attempt(text) !== 'string'),
  fn(
    'isSemver',
    'is_semver_string_bool',
    [string, bool],
    bool,
    (text: string, normal: boolean) => typeof attempt(text, normal) !== 'string',
  ),
  method('major', 'semver_major', [semverType], int, ({ numbers }: SemverValue) => checkedInt(numbers[0])),
  method('minor', 'semver_minor', [semverType], int, ({ numbers }: SemverValue) => checkedInt(numbers[1])),
  method('patch', 'semver_patch', [semverType], int, ({ numbers }: SemverValue) => checkedInt(numbers[2])),
  ...orderingMethods('semver', semverType, compare),
];

function parse(text: string, normalizes = false): SemverValue {
  const version = attempt(text, normalizes);
  if (typeof version === 'string') throw new CelRuntimeError(version);
  return version;
}

function attempt(given: string, normalizes = false): SemverValue | string {
  if (normalizes && /^([^.]*\.)?[^.+-]*[+-][^.]*$/.test(given))
    return 'short version cannot contain PreRelease/Build meta data';
  const text = normalizes ? normalized(given) : given;
  if (text === '') return 'Version string empty';
  const [found, major = '', minor = '', patch = '', preRelease, build] = shape.exec(text) ?? [];
  if (found === undefined) return 'No Major.Minor.Patch elements found';
  const labels = preRelease?.split('.') ?? [];
  const problem = [
    numberProblem('Major', major),
    numberProblem('Minor', minor),
    numberProblem('Patch', patch),
    ...labels.map((label) =>
      /^0\d+$/.test(label)
        ? `Numeric PreRelease version must not contain leading zeroes "${label}"`
        : labelProblem('Prerelease', label),
    ),
    ...(build?.split('.') ?? []).map((label) => labelProblem('Build meta data', label)),
  ].find(Boolean);
  return problem ?? new SemverValue([BigInt(major), BigInt(minor), BigInt(patch)], labels);
}

function numberProblem(name: string, text: string): string | undefined {
  if (/\D/.test(text)) return `Invalid character(s) found in ${name.toLowerCase()} number ${JSON.stringify(text)}`;
  if (/^0./.test(text)) return `${name} number must not contain leading zeroes "${text}"`;
  return text === '' ? 'strconv.ParseUint: parsing "": invalid syntax' : undefined;
}

function labelProblem(name: string, text: string): string | undefined {
  if (/[^0-9A-Za-z-]/.test(text)) return `Invalid character(s) found in ${name.toLowerCase()} ${JSON.stringify(text)}`;
  return text === '' ? `${name} is empty` : undefined;
}

/** Without a leading `v` and leading zeros, and with all three numbers. */
function normalized(text: string): string {
  const [major = '', minor = '0', ...rest] = text.replace(/^v/, '').split('.');
  return [major, minor, rest.length === 0 ? '0' : rest.join('.')]
    .map((part) => (part.length > 1 ? part.replace(/^0+/, '').replace(/^(?!\d)/, '0') : part))
    .join('.');
}

function compare(left: SemverValue, right: SemverValue): number {
  for (const index of [0, 1, 2] as const) {
    const [x, y] = [left.numbers[index], right.numbers[index]];
    if (x !== y) return x < y ? -1 : 1;
  }
  const [x, y] = [left.preRelease, right.preRelease];
  if (x.length === 0 || y.length === 0) return Math.sign(y.length - x.length);
  for (const [index, label] of x.entries()) {
    const other = y[index];
    if (other === undefined) return 1;
    const order = compareLabels(label, other);
    if (order !== 0) return order;
  }
  return x.length < y.length ? -1 : 0;
}

/** Numbers come before words. */
function compareLabels(left: string, right: string): number {
  const [x, y] = [left, right].map((label) => (/^\d+$/.test(label) ? BigInt(label) : undefined));
  if (x !== undefined && y !== undefined) return x < y ? -1 : x > y ? 1 : 0;
  if (x !== undefined || y !== undefined) return x !== undefined ? -1 : 1;
  return left < right ? -1 : left > right ? 1 : 0;
}
