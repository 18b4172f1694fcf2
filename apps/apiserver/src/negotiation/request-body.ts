import {
  type ApiError,
  badRequest,
  cannotBeHandled,
  checkJsonValueCount,
  decodeProtobuf,
  ProtobufError,
  parseApiVersion,
  parseExactJson,
  parseJsonStrict,
  protobufMediaType,
  unsupportedMediaType,
} from '@orrery/api';
import { readYamlBody } from '@orrery/api/yaml';
import { typeMetaPrefix } from '../type-meta/type-meta.ts';

const accepted = ['application/json', 'application/yaml', protobufMediaType];
const parameterWithoutValue = /;\s*[^\s;=][^;=]*(?:;|$)/;

/** Makes the error for a body that cannot be parsed. */
type Unreadable = (detail: string) => ApiError;

/** The media type of a `Content-Type` header, in lower case and without parameters. */
export function mediaTypeOf(contentType: string | undefined): string {
  return (contentType ?? '').split(';')[0]?.trim().toLowerCase() ?? '';
}

/** A decoded body and the paths of fields that it names twice. Integers that a number would round are bigint. */
export interface DecodedBody {
  readonly value: unknown;
  readonly duplicateFields: readonly string[];
  /** See `StrictJson`. */
  readonly floatLiterals?: ReadonlyMap<string, string> | undefined;
}

/**
 * Reads a JSON, YAML or protobuf body. No content type counts as JSON, as upstream does.
 * `kind`: what the body must hold, for the error. Throws `BadRequest`, `UnsupportedMediaType`, `RequestEntityTooLarge`.
 */
export function decodeBody(
  body: Uint8Array,
  contentType: string | undefined,
  kind: string,
  unreadable: Unreadable = (detail) => unrecognized(body, kind, detail),
): DecodedBody {
  if (parameterWithoutValue.test(contentType ?? '')) throw unsupportedMediaType(accepted);
  switch (mediaTypeOf(contentType)) {
    case '':
    case 'application/json':
      return recognized(() => parseJson(body), typeMetaPrefix, unreadable);
    case 'application/yaml':
      return recognized(() => parseYaml(body), '', unreadable);
    case protobufMediaType:
      return { value: parseProtobuf(body, unreadable), duplicateFields: [] };
    default:
      throw unsupportedMediaType(accepted);
  }
}

/** Objects in protobuf say what they are, so that a failure can name the kind as soon as it is known. */
function parseProtobuf(body: Uint8Array, unreadable: Unreadable): unknown {
  try {
    return decodeProtobuf(body);
  } catch (error) {
    if (!(error instanceof ProtobufError)) throw error;
    const { claimed, message } = error;
    if (claimed === undefined) throw unreadable(message);
    const version = parseApiVersion(claimed.apiVersion)?.version ?? claimed.apiVersion;
    throw cannotBeHandled({ version, kind: claimed.kind }, claimed.kind, message);
  }
}

/** The error for a body that does not show what it holds. `kind`: what it must hold. */
export function unrecognized(body: Uint8Array, kind: string, detail: string): ApiError {
  return badRequest(`the object provided is unrecognized (must be of type ${kind}): ${detail} (${summaryOf(body)})`);
}

/** The beginning of a body, as upstream shows it: JSON as it is, anything else in hexadecimal. */
function summaryOf(body: Uint8Array): string {
  if (body.length === 0) return '<empty>';
  const bytesMax = 30;
  const isObject = body[0] === '{'.charCodeAt(0);
  const shown = Buffer.from(body.subarray(0, bytesMax)).toString(isObject ? 'utf8' : 'hex');
  return body.length > bytesMax ? `${shown} ...` : shown;
}

function recognized(parse: () => DecodedBody, prefix: string, unreadable: Unreadable): DecodedBody {
  try {
    const decoded = parse();
    // Go decodes null, as which an empty YAML document counts, to an empty object.
    return (decoded.value ?? null) === null ? { ...decoded, value: {} } : decoded;
  } catch (cause) {
    if (cause instanceof SyntaxError) throw unreadable(`${prefix}${cause.message}`);
    throw cause;
  }
}

/** Throws `SyntaxError` in Go's words. What is no UTF-8 in it is replaced, as upstream does in JSON. */
export function parseJson(body: Uint8Array): DecodedBody {
  const text = Buffer.from(body.buffer, body.byteOffset, body.byteLength).toString('utf8');
  checkJsonValueCount(text);
  const { value, duplicateFields, inexactIntegers, floatLiterals } = parseJsonStrict(text);
  return { value: inexactIntegers.length === 0 ? value : parseExactJson(text), duplicateFields, floatLiterals };
}

/** Throws `SyntaxError`. */
export function parseYaml(body: Uint8Array): DecodedBody {
  const { value, repeatedKeys } = readYamlBody(body);
  return { value, duplicateFields: repeatedKeys.map(({ key }) => key) };
}
