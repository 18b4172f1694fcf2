import { ApiError, type ApiObject, isConflict, isRecord } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import { fieldChanges, isSecret, maskSecrets } from '@orrery/history';
import { badRequest, ProblemError, problemOf } from '../problem.ts';
import type { EditRequest, EditResult, Kind, ObjectAddress, Problem } from '../protocol.ts';
import { conflictingFields, editPatch } from './edit-patch.ts';
import { maskedFields, withoutValues } from './secret-values.ts';

export const fieldManager = 'orrery-dashboard';
/** Controllers may write between our read and our write. */
const attemptsMax = 5;

/** Writes the fields that the user changed, unless somebody else changed one of them meanwhile. Throws `ProblemError`. */
export async function editObject(api: ApiClient, kind: Kind, request: EditRequest): Promise<EditResult> {
  const [original, edited] = [await readObject(request.original), await readObject(request.edited)];
  const patch = editPatch({ ...original }, { ...edited });
  checkPatch(kind, patch);
  for (let attempt = 1; ; attempt++) {
    const current = await existing(api, kind, request);
    checkConflicts(kind, patch, original, current);
    const metadata = { ...(patch.metadata as object), resourceVersion: current.metadata.resourceVersion };
    const options = { fieldManager, fieldValidation: 'Strict', dryRun: request.dryRun } as const;
    try {
      const after = await api.patch<ApiObject>(kind, request, { type: 'merge', body: { ...patch, metadata } }, options);
      const paths = fieldChanges({ ...request, ...kind }, current, after).map(({ path }) => path);
      return {
        before: maskSecrets(kind, current),
        after: maskSecrets(kind, after),
        fields: paths.filter((path) => path !== 'metadata.generation'),
      };
    } catch (error) {
      if (!isConflict(error) || attempt === attemptsMax) throw shownError(kind, error, [current, patch]);
    }
  }
}

export async function existing(api: ApiClient, kind: Kind, address: ObjectAddress): Promise<ApiObject> {
  const object = await api.get<ApiObject>(kind, address);
  if (!object)
    throw new ProblemError({ reason: 'not-found', message: `${kind.kind} ${address.name} no longer exists.` });
  return object;
}

/** The error of a write, without the values of `objects` if they are Secrets. */
export function shownError(kind: Kind, error: unknown, objects: readonly unknown[]): unknown {
  return isSecret(kind) && error instanceof ApiError
    ? new ProblemError(withoutValues(problemOf(error), objects))
    : error;
}

async function readObject(text: string): Promise<ApiObject> {
  const { readYamlBody } = await import('@orrery/api/yaml');
  try {
    const { value, repeatedKeys } = readYamlBody(Buffer.from(text));
    const [repeated] = repeatedKeys;
    if (repeated) throw badRequest(`Line ${repeated.line} repeats the key "${repeated.key}".`);
    if (!isRecord(value) || !isRecord(value.metadata)) throw badRequest('The YAML must be an object with metadata.');
    return JSON.parse(JSON.stringify(value, withoutBigIntegers));
  } catch (error) {
    throw error instanceof SyntaxError ? badRequest(error.message) : error;
  }
}

function withoutBigIntegers(_key: string, value: unknown): unknown {
  return typeof value === 'bigint' ? Number(value) : value;
}

function checkPatch(kind: Kind, patch: Readonly<Record<string, unknown>>): void {
  const metadata = isRecord(patch.metadata) ? patch.metadata : {};
  const fixed = [
    ...['apiVersion', 'kind'].filter((field) => field in patch),
    ...['name', 'namespace', 'uid'].filter((field) => field in metadata).map((field) => `metadata.${field}`),
  ];
  reject('invalid', 'An edit cannot change which object this is.', fixed, 'cannot be changed');
  if (!isSecret(kind)) return;
  const message = 'The mask would be stored in place of a value.';
  reject('invalid', message, maskedFields(patch), 'enter its value, or leave the field as it was');
}

function checkConflicts(kind: Kind, patch: Readonly<Record<string, unknown>>, original: ApiObject, current: ApiObject) {
  const conflict = (message: string) => new ProblemError({ reason: 'conflict', message });
  if (original.metadata.uid !== current.metadata.uid)
    throw conflict(`This ${kind.kind} was deleted and created again while you were editing it.`);
  if (original.metadata.resourceVersion === current.metadata.resourceVersion) return;
  // Masked values cannot be compared.
  if (isSecret(kind)) throw conflict('Somebody else changed this Secret while you were editing it.');
  const fields = conflictingFields(patch, { ...original }, { ...current });
  reject('conflict', 'Somebody else changed the same fields while you were editing.', fields, 'has a newer value');
}

function reject(reason: Problem['reason'], message: string, fields: readonly string[], cause: string): void {
  if (fields.length > 0)
    throw new ProblemError({ reason, message, causes: fields.map((field) => ({ field, message: cause })) });
}
