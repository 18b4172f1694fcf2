import { type ApiRequest, patchTypes } from '../../run/api-connection.ts';
import { isRecord, type JsonRecord, valueAt } from '../../run/json-path.ts';
import type { TestCrd } from './test-crd.ts';

export const updateVerbs = ['update', 'merge', 'json', 'apply'] as const;
export const verbs = ['create', 'create', 'apply new', ...updateVerbs] as const;

interface Write {
  readonly verb: (typeof verbs)[number];
  /** Top-level fields. */
  readonly fields: JsonRecord;
  readonly subresource?: string;
  readonly version?: string;
}

/** Creates an object, with its status if it has one, and returns it. */
export async function store(crd: TestCrd, name: string, fields: JsonRecord, version?: string): Promise<unknown> {
  const body = crd.object(name, fields, version);
  const created = await crd.session.prepare({ method: 'POST', path: crd.path('', version), body });
  if (fields.status === undefined) return created;
  return crd.session.prepare({
    method: 'PUT',
    path: crd.path(`/${name}/status`, version),
    body: atRevisionOf(created, body),
  });
}

/** A dry run that gives the stored object, or a new one, the fields. */
export async function checkWrite(crd: TestCrd, stored: unknown, write: Write): Promise<void> {
  const validation = crd.session.dice.pick(['', '', '', '', '&fieldValidation=Strict', '&fieldValidation=Ignore']);
  const label = [write.verb, write.version, write.subresource].filter(Boolean).join(' ');
  await crd.check(label, requestOf(crd, stored, write, `?dryRun=All${validation}`));
}

function requestOf(
  crd: TestCrd,
  stored: unknown,
  { verb, fields, subresource = '', version }: Write,
  query: string,
): ApiRequest {
  const name = verb === 'create' || verb === 'apply new' ? 'new' : String(valueAt(stored, 'metadata', 'name'));
  const body = crd.object(name, fields, version);
  const path = crd.path(`/${name}${subresource}${query}`, version);
  switch (verb) {
    case 'create':
      return { method: 'POST', path: crd.path(query, version), body };
    case 'update':
      return { method: 'PUT', path, body: atRevisionOf(stored, body) };
    case 'merge':
      return { method: 'PATCH', path, contentType: patchTypes.merge, body: fields };
    case 'json': {
      const operations = Object.keys(fields).map((key) => ({
        op: body[key] === undefined ? 'remove' : 'add',
        path: `/${key}`,
        value: atRevisionOf(stored, body)[key],
      }));
      return { method: 'PATCH', path, contentType: patchTypes.json, body: operations };
    }
    default:
      return { method: 'PATCH', path: `${path}&fieldManager=chart&force=true`, contentType: patchTypes.apply, body };
  }
}

export function atRevisionOf(stored: unknown, body: JsonRecord): JsonRecord {
  if (!isRecord(body.metadata)) return body;
  return { ...body, metadata: { resourceVersion: valueAt(stored, 'metadata', 'resourceVersion'), ...body.metadata } };
}
