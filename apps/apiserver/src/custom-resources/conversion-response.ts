import {
  type ApiObject,
  checkShape,
  deepEqual,
  fieldErrorsText,
  isRecord,
  kindText,
  type ObjectMeta,
  unknownFailure,
  validateAnnotations,
  validateLabels,
} from '@orrery/api';
import { goTypeName } from '@orrery/cel';

/** The conversion of a custom resource failed. The text is what clients see. */
export class ConversionFailure extends Error {}

/** What was asked, to hold the answer against. */
interface Question {
  readonly version: string;
  readonly uid: string;
  readonly desiredAPIVersion: string;
  readonly objects: readonly ApiObject[];
}

/** The objects of a webhook's ConversionReview. Throws `ConversionFailure`, or an `ApiError`. */
export function convertedObjects(answer: Record<string, unknown>, question: Question): ApiObject[] {
  const { objects, desiredAPIVersion } = question;
  const converted = successfulObjects(answer, question);
  if (converted.length !== objects.length)
    throw new ConversionFailure(`returned ${converted.length} objects, expected ${objects.length}`);
  return objects.map((original, i) =>
    checkedObject(original, converted[i], desiredAPIVersion, objects.length > 1 ? i : undefined),
  );
}

function successfulObjects(answer: Record<string, unknown>, { version, uid }: Question): unknown[] {
  const { kind, apiVersion, response } = answer;
  const mistyped = typeProblem(response, version);
  if (mistyped !== undefined) throw new ConversionFailure(`failed: ${mistyped}`);
  const expected = `apiextensions.k8s.io/${version}`;
  if (version === 'v1' && (kind !== 'ConversionReview' || apiVersion !== expected)) {
    const got = kindText({ kind, apiVersion });
    throw new ConversionFailure(`failed: expected webhook response of ${expected}, Kind=ConversionReview, got ${got}`);
  }
  if (!isRecord(response)) throw new ConversionFailure('failed: no response provided');
  if (version === 'v1' && response.uid !== uid) {
    const got = JSON.stringify(response.uid ?? '');
    throw new ConversionFailure(`failed: expected response.uid=${JSON.stringify(uid)}, got ${got}`);
  }
  const { status = '', message = '' } = isRecord(response.result) ? response.result : {};
  if (status !== 'Success') {
    throw new ConversionFailure(`failed: ${message || `response.result.status was '${status}', not 'Success'`}`);
  }
  return Array.isArray(response.convertedObjects) ? response.convertedObjects : [];
}

/** Why Go could not decode the review's `response`. */
function typeProblem(response: unknown, version: string): string | undefined {
  const mistyped = (value: unknown, field: string, type: string) =>
    `json: cannot unmarshal ${Array.isArray(value) ? 'array' : typeof value} into Go struct field ${field} of type ${type}`;
  if (!isRecord(response ?? {}))
    return mistyped(response, 'ConversionReview.response', `${version}.ConversionResponse`);
  const { convertedObjects: objects, result } = isRecord(response) ? response : {};
  if (!Array.isArray(objects ?? []))
    return mistyped(objects, 'ConversionResponse.response.convertedObjects', '[]runtime.RawExtension');
  if (!isRecord(result ?? {})) return mistyped(result, 'ConversionResponse.response.result', 'v1.Status');
  return checkShape('apimachinery.pkg.apis.meta.v1.Status', result ?? {}, 'response.result').typeErrors[0];
}

/** `index`: in a list, for which upstream has other words. */
function checkedObject(
  original: ApiObject,
  converted: unknown,
  apiVersion: string,
  index: number | undefined,
): ApiObject {
  if (!isRecord(converted) || !converted.kind)
    throw unknownFailure(`Object 'Kind' is missing in '${JSON.stringify(converted)}'`);
  const check = (alone: string, inList: string, problem: string | undefined) => {
    if (problem !== undefined)
      throw new ConversionFailure(
        `returned invalid ${index === undefined ? alone : `${inList} at index ${index}`}: ${problem}`,
      );
  };
  const metadata = isRecord(converted.metadata) ? converted.metadata : {};
  check('object at index 0', 'converted object', kindProblem(converted, apiVersion, original.kind));
  check('object', 'converted object', identityProblem(original.metadata, metadata));
  // Only labels and annotations may change.
  const restored: Record<string, unknown> = { ...original.metadata };
  for (const name of ['labels', 'annotations'] as const) {
    const texts = metadata[name] ?? {};
    if (!deepEqual(texts, restored[name])) check('metadata', 'metadata in object', textsProblem(name, texts));
    if (Object.keys(texts).length > 0) restored[name] = texts;
    else delete restored[name];
  }
  return { ...converted, metadata: restored } as unknown as ApiObject;
}

function kindProblem(converted: Record<string, unknown>, apiVersion: string, kind: string): string | undefined {
  if (converted.apiVersion !== apiVersion)
    return `invalid groupVersion (expected ${apiVersion}, received ${converted.apiVersion ?? ''})`;
  return converted.kind === kind ? undefined : `invalid kind (expected ${kind}, received ${converted.kind})`;
}

function identityProblem(original: ObjectMeta, converted: Record<string, unknown>): string | undefined {
  for (const name of ['name', 'namespace', 'uid'] as const) {
    const [before, after] = [original[name], converted[name]].map((text) => (typeof text === 'string' ? text : ''));
    if (before !== after) return `must have the same ${name === 'uid' ? 'UID' : name}: ${before} != ${after}`;
  }
  return undefined;
}

function textsProblem(name: 'labels' | 'annotations', value: unknown): string | undefined {
  if (!isRecord(value)) return `invalid metadata.${name} of type ${goTypeName(value)} in converted object`;
  const odd = Object.keys(value).find((key) => typeof value[key] !== 'string');
  if (odd !== undefined)
    return `metadata.${name}[${odd}] must be a string, but is ${goTypeName(value[odd])} in converted object`;
  const texts = value as Record<string, string>;
  const errors =
    name === 'labels' ? validateLabels(texts, 'metadata.labels') : validateAnnotations(texts, 'metadata.annotation');
  return errors.length > 0 ? fieldErrorsText(errors) : undefined;
}
