import { Findings } from './findings.ts';
import { goJson } from './go-json.ts';
import { goFloat } from './go-number.ts';
import { goQuote } from './go-quote.ts';

/** What is wrong with a field's value. */
export type FieldErrorType =
  | 'required'
  | 'invalid'
  | 'duplicate'
  | 'notSupported'
  | 'forbidden'
  | 'tooLong'
  | 'tooShort'
  | 'tooMany'
  | 'tooFew'
  | 'notFound'
  | 'internal'
  | 'typeInvalid';

/** One finding of validation. `field` is a path like `spec.containers[0].name`. */
export interface FieldError {
  /** Which kind of rule the value breaks. */
  readonly type: FieldErrorType;
  /** Its path: `spec.containers[0].name`. */
  readonly field: string;
  /** Shown for `invalid`, `typeInvalid`, `notSupported`, `notFound`, `duplicate`, `tooMany` and `tooFew`. */
  readonly badValue?: unknown;
  /** The explanation that follows the value in the message. */
  readonly detail: string;
  /** The allowed values, for `notSupported`. */
  readonly supported?: readonly string[];
  /** The text leaves the value out, where it would repeat half of the object. */
  readonly omitsValue?: true;
  /** An update may keep the value: another Kubernetes version or other feature gates accept it. */
  readonly ratchets?: true;
}

interface TypeText {
  readonly text: string;
  readonly reason: string;
  readonly showsValue: boolean;
}

const typeTexts: Record<FieldErrorType, TypeText> = {
  required: { text: 'Required value', reason: 'FieldValueRequired', showsValue: false },
  invalid: { text: 'Invalid value', reason: 'FieldValueInvalid', showsValue: true },
  duplicate: { text: 'Duplicate value', reason: 'FieldValueDuplicate', showsValue: true },
  notSupported: { text: 'Unsupported value', reason: 'FieldValueNotSupported', showsValue: true },
  forbidden: { text: 'Forbidden', reason: 'FieldValueForbidden', showsValue: false },
  tooLong: { text: 'Too long', reason: 'FieldValueTooLong', showsValue: false },
  tooShort: { text: 'Too short', reason: 'FieldValueTooShort', showsValue: false },
  tooMany: { text: 'Too many', reason: 'FieldValueTooMany', showsValue: true },
  tooFew: { text: 'Too few', reason: 'FieldValueTooFew', showsValue: true },
  notFound: { text: 'Not found', reason: 'FieldValueNotFound', showsValue: true },
  internal: { text: 'Internal error', reason: 'InternalError', showsValue: false },
  typeInvalid: { text: 'Invalid value', reason: 'FieldValueTypeInvalid', showsValue: true },
};

/** A field error for a missing value. */
export function required(field: string, detail = ''): FieldError {
  return { type: 'required', field, detail };
}

/** A field error for a malformed value. */
export function invalidValue(field: string, badValue: unknown, detail: string): FieldError {
  return { type: 'invalid', field, badValue, detail };
}

/** One finding for each text of what is wrong with the value. */
export function invalidTexts(field: string, badValue: unknown, texts: readonly string[]): FieldError[] {
  return texts.map((text) => invalidValue(field, badValue, text));
}

/** As `invalidValue`, but the text does not show the value. */
export function invalidField(field: string, detail: string): FieldError {
  return { type: 'invalid', field, detail, omitsValue: true };
}

/** A field error for a value that must be unique. */
export function duplicateValue(field: string, badValue: unknown, detail = ''): FieldError {
  return { type: 'duplicate', field, badValue, detail };
}

/** A field error that lists the allowed values. */
export function notSupported(field: string, badValue: unknown, supported: readonly string[]): FieldError {
  const values = supported.map((value) => JSON.stringify(value)).join(', ');
  return {
    type: 'notSupported',
    field,
    badValue,
    detail: supported.length > 0 ? `supported values: ${values}` : '',
    supported,
  };
}

/** A field error for a field that may not be set here. */
export function forbiddenField(field: string, detail: string): FieldError {
  return { type: 'forbidden', field, detail };
}

/** A field error for a value above its length limit. */
export function tooLong(field: string, lengthMax: number): FieldError {
  return { type: 'tooLong', field, detail: `may not be more than ${lengthMax} ${lengthMax === 1 ? 'byte' : 'bytes'}` };
}

/** A field error for a list with too many items. */
export function tooMany(field: string, actual: number, countMax: number): FieldError {
  return {
    type: 'tooMany',
    field,
    badValue: actual,
    detail: `must have at most ${countMax} ${countMax === 1 ? 'item' : 'items'}`,
  };
}

/** A field error for a reference to something that does not exist. */
export function valueNotFound(field: string, badValue: unknown, detail = ''): FieldError {
  return { type: 'notFound', field, badValue, detail };
}

/** A field error that the server's own failure has caused. */
export function internalField(field: string, detail: string): FieldError {
  return { type: 'internal', field, detail };
}

/** A field error for a value of the wrong type. */
export function typeInvalid(field: string, badValue: unknown, detail: string): FieldError {
  return { type: 'typeInvalid', field, badValue, detail };
}

/** The finding without its field: `Invalid value: -1: must be greater than or equal to 0`. */
export function fieldErrorBody(error: FieldError): string {
  const { text, showsValue } = typeTexts[error.type];
  const value = showsValue && !error.omitsValue ? `: ${valueText(error.badValue)}` : '';
  return `${text}${value}${error.detail === '' ? '' : `: ${error.detail}`}`;
}

/** The whole finding: `spec.replicas: Invalid value: -1: must be greater than or equal to 0`. */
export function fieldErrorText(error: FieldError): string {
  return `${error.field}: ${fieldErrorBody(error)}`;
}

/** The findings that a response has room for. */
export function shownErrors(errors: readonly FieldError[]): FieldError[] {
  const shown = new Findings<FieldError>();
  for (const error of errors) {
    if (shown.isFull) break;
    shown.add(error, fieldErrorText(error).length);
  }
  return shown.items;
}

/** One finding as it is, several as `[a, b]` with each text once. */
export function fieldErrorsText(errors: readonly FieldError[]): string {
  const shown = shownErrors(errors);
  const texts = [...new Set(shown.map(fieldErrorText))];
  if (shown.length < errors.length) texts.push(`and at least ${errors.length - shown.length} more`);
  return texts.length === 1 ? (texts[0] ?? '') : `[${texts.join(', ')}]`;
}

/** `reason` of the cause in a `Status`. */
export function causeReason(error: FieldError): string {
  return typeTexts[error.type].reason;
}

function valueText(value: unknown): string {
  if (typeof value === 'object') return goJson(value);
  if (typeof value === 'string') return goQuote(value);
  if (typeof value === 'number' && !(Number.isInteger(value) && Math.abs(value) < 2 ** 63)) return goFloat(value);
  return JSON.stringify(value) ?? 'null';
}
