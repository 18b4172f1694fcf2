import {
  type FieldError,
  goQuote,
  invalidValue,
  type KubernetesRelease,
  notSupported,
  required,
  tooLong,
  tooMany,
  typeInvalid,
} from '@orrery/api';

/*
 * Findings about values in upstream's words. Its validator writes `in body` behind each path; a finding that is about several schemas
 * at once has no field.
 */

const noField = '<nil>';

export function wrongType(path: string, wanted: string, found: unknown): FieldError {
  const shown = typeof found === 'string' ? `: ${goQuote(found)}` : '';
  return typeInvalid(fieldOf(path), found, `${path} in body must be of type ${wanted}${shown}`);
}

export function missing(path: string): FieldError {
  return required(path);
}

export function notInEnum(path: string, value: unknown, allowed: readonly unknown[]): FieldError {
  const texts = allowed.map((item) => (typeof item === 'string' ? item : JSON.stringify(item)));
  return notSupported(fieldOf(path), value, texts);
}

export function longerThan(path: string, lengthMax: number): FieldError {
  return tooLong(fieldOf(path), lengthMax);
}

export function moreThan(path: string, actual: number, countMax: number): FieldError {
  return tooMany(fieldOf(path), actual, countMax);
}

export function shorterThan(path: string, text: string, lengthMin: number, release: KubernetesRelease): FieldError {
  if (!release.has('crdErrorsSayTooShort'))
    return outOfBounds(path, text, `should be at least ${lengthMin} chars long`);
  const detail = `must be at least ${lengthMin} ${lengthMin === 1 ? 'character' : 'characters'}`;
  return { type: 'tooShort', field: fieldOf(path), detail };
}

export function fewerThan(
  path: string,
  actual: number,
  countMin: number,
  noun: 'items' | 'properties',
  release: KubernetesRelease,
): FieldError {
  if (!release.has('crdErrorsSayTooFew')) return outOfBounds(path, actual, `should have at least ${countMin} ${noun}`);
  const detail = `must have at least ${countMin} ${countMin === 1 ? 'item' : 'items'}`;
  return { type: 'tooFew', field: fieldOf(path), badValue: actual, detail };
}

/** `detail` follows `<path> in body `. */
export function outOfBounds(path: string, value: unknown, detail: string): FieldError {
  return invalidValue(fieldOf(path), value, `${path} in body ${detail}`);
}

/** `subject`: the value, or a bound of the schema. */
export function notInRange(path: string, subject: string, type: string, format: string | undefined): FieldError {
  const kind = format === undefined ? '(default format)' : `with format ${format}`;
  return invalidValue(noField, '', `${subject} value must be of type ${type} ${kind} in ${path}`);
}

export function forbiddenProperty(path: string, name: string): FieldError {
  return invalidValue(fieldOf(path), name, `${path}.${name} in body is a forbidden property`);
}

export function compositeFailure(path: string, detail: string): FieldError {
  return invalidValue(noField, '', `${JSON.stringify(path)} ${detail}`);
}

function fieldOf(path: string): string {
  return path === '' ? noField : path;
}

/** For a part that is validated on its own, such as the status: the texts keep their relative paths, as upstream's do. */
export function errorsUnder(path: string, errors: readonly FieldError[]): FieldError[] {
  return errors.map((error) => ({
    ...error,
    field: error.field === noField ? path : `${path}.${error.field.replace(/^\./, '')}`,
  }));
}
