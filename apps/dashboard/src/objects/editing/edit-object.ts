import { ApiError, type ApiObject, isConflict, isRecord, parseExactJson, ResourceTable } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import { fieldChanges, isSecret, maskSecrets } from '@orrery/history';
import { badRequest, ProblemError, problemOf } from '../problem.ts';
import type { EditRequest, EditResult, Kind, ObjectAddress, Problem } from '../protocol.ts';
import { editPatch } from './edit-patch.ts';
import { mergeEdit } from './merge-edit.ts';
import { readableRefusal } from './readable-refusal.ts';
import { maskedFields, withoutValues } from './secret-values.ts';

export const fieldManager = 'orrery-dashboard';
/** Controllers may write between our read and our write. */
const attemptsMax = 5;
const valueLengthMax = 300;

/** Writes the fields that the user changed, unless somebody else changed one of them meanwhile. Throws `ProblemError`. */
export async function editObject(api: ApiClient, kind: Kind, request: EditRequest): Promise<EditResult> {
  const [original, edited] = [await readObject(request.original), await readObject(request.edited)];
  const typed = editPatch({ ...original }, { ...edited });
  checkPatch(kind, typed);
  for (let attempt = 1; ; attempt++) {
    const current = await existing(api, kind, request);
    checkIdentity(kind, original, current);
    const isCurrent = original.metadata.resourceVersion === current.metadata.resourceVersion;
    const patch = isCurrent ? typed : rebasedPatch(kind, [original, edited, current], request.overrides ?? []);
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
  if (!(error instanceof ApiError)) return error;
  const problem = readableRefusal(problemOf(error));
  return new ProblemError(isSecret(kind) ? withoutValues(problem, objects) : problem);
}

async function readObject(text: string): Promise<ApiObject> {
  const { readYamlBody, readYamlDocuments } = await import('@orrery/api/yaml');
  try {
    const { value, repeatedKeys } = readYamlBody(Buffer.from(text));
    const [repeated] = repeatedKeys;
    if (repeated) throw badRequest(`Line ${repeated.line} repeats the key "${repeated.key}".`);
    if (readYamlDocuments(text).length > 1)
      throw badRequest('An edit takes one object: remove the --- and what follows it.');
    if (!isRecord(value) || !isRecord(value.metadata)) throw badRequest('The YAML must be an object with metadata.');
    return parseExactJson(JSON.stringify(value)) as ApiObject;
  } catch (error) {
    throw error instanceof SyntaxError ? badRequest(error.message) : error;
  }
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

function checkIdentity(kind: Kind, original: ApiObject, current: ApiObject): void {
  if (original.metadata.uid === current.metadata.uid) return;
  const message = `This ${kind.kind} was deleted and created again while you were editing it.`;
  throw new ProblemError({ reason: 'conflict', message });
}

/** The user's changes as a patch of what somebody else has written meanwhile. */
function rebasedPatch(
  kind: Kind,
  [original, edited, current]: readonly [ApiObject, ApiObject, ApiObject],
  overrides: readonly string[],
) {
  // Masked values cannot be compared.
  if (isSecret(kind))
    throw new ProblemError({
      reason: 'conflict',
      message: 'Somebody else changed this Secret while you were editing it.',
    });
  const { typeName } = ResourceTable.ofAnyVersion().find(kind.group, kind.version, kind.resource) ?? {};
  const { merged, conflicts } = mergeEdit([original, edited, current], typeName);
  if (conflicts.every(({ field }) => overrides.includes(field))) return editPatch({ ...current }, merged);
  const causes = conflicts.map(({ field, mine, theirs }) => ({
    field,
    message: `is now ${valueText(theirs)}, and yours is ${valueText(mine)}.`,
  }));
  const message = 'Somebody else changed the same fields while you were editing.';
  throw new ProblemError({ reason: 'conflict', message, causes });
}

function valueText(value: unknown): string {
  const text = JSON.stringify(value) ?? 'removed';
  return text.length > valueLengthMax ? `${text.slice(0, valueLengthMax)}…` : text;
}

function reject(reason: Problem['reason'], message: string, fields: readonly string[], cause: string): void {
  if (fields.length > 0)
    throw new ProblemError({ reason, message, causes: fields.map((field) => ({ field, message: cause })) });
}
