import { CelRuntimeError } from '../values/runtime-errors.ts';

/** Most digits behind the point that a clause may ask for. */
const precisionMax = 1_000;
const precisionDefault = 6;
const integers = ['int', 'uint'];

/** By verb: the kinds of types that it takes, and cel-go's error for others. */
const verbs: Readonly<Record<string, readonly [readonly string[], string]>> = {
  s: [
    [...integers, 'double', 'bool', 'string', 'bytes', 'list', 'map', 'timestamp', 'duration', 'type', 'null'],
    'string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, durations, and timestamps',
  ],
  d: [integers, 'decimal clause can only be used on integers'],
  f: [['double', 'string'], 'fixed-point clause can only be used on doubles'],
  e: [['double', 'string'], 'scientific clause can only be used on doubles'],
  b: [[...integers, 'bool'], 'only integers and bools can be formatted as binary'],
  x: [[...integers, 'string', 'bytes'], 'only integers, byte buffers, and strings can be formatted as hex'],
  o: [integers, 'octal clause can only be used on integers'],
};

/** `%.2f` */
export interface Clause {
  readonly verb: string;
  readonly precision: number;
  /** Of its argument. */
  readonly index: number;
  readonly kinds: readonly string[];
  /** For an argument of another kind. */
  error(typeName: string): CelRuntimeError;
}

/** Throws `CelRuntimeError` for a malformed clause, or one without an argument. */
export function replaceClauses(
  text: string,
  argumentCount: number,
  textOf: (clause: Clause) => string,
  stage: 'compilation' | 'evaluation',
): string {
  let index = -1;
  return text.replace(/%(?:\.(\d*))?(.?)/gs, (found, digits: string | undefined, verb: string) => {
    if (found === '%%') return '%';
    index += 1;
    if (found === '%' && (stage === 'compilation' || index < argumentCount))
      throw new CelRuntimeError('unexpected end of string');
    if (index >= argumentCount) throw new CelRuntimeError(`index ${index} out of range`);
    if (verb === '') throw malformed('error while parsing precision: could not find end of precision specifier');
    const precision = precisionOf(digits);
    const known = verbs[verb === 'X' ? 'x' : verb];
    if (known === undefined) throw malformed(`unrecognized formatting clause "${verb}"`);
    const error = (typeName: string) =>
      new CelRuntimeError(`error during formatting: ${known[1]}, was given ${typeName}`);
    return textOf({ verb, precision, index, kinds: known[0], error });
  });
}

function precisionOf(digits: string | undefined): number {
  if (digits === '')
    throw malformed(
      'error while parsing precision: error while converting precision to integer: strconv.Atoi: parsing "": invalid syntax',
    );
  const precision = Number(digits ?? precisionDefault);
  if (precision > precisionMax) throw new CelRuntimeError(`precision ${digits} exceeds maximum of ${precisionMax}`);
  return precision;
}

function malformed(problem: string): CelRuntimeError {
  return new CelRuntimeError(`could not parse formatting clause: ${problem}`);
}
