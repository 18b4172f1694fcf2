import type { ApiObject } from '@orrery/api/objects';
import type { ApiTransportRequest } from '@orrery/client';

/** A request of a controller, as a story tells it. */
export interface ApiCall {
  /** `update websites/status default/shop`. */
  readonly text: string;
  readonly isWrite: boolean;
  /** The path of the one object that it is about; none for a list or a creation. */
  readonly objectPath: string | undefined;
}

/** A request that the API server has answered. */
export interface AnsweredCall extends ApiCall {
  /** The reason of a refusal: `Conflict`. */
  readonly refusal?: string;
  /** What it has changed, for people; `undefined` where it has changed nothing. */
  readonly change?: string;
  /** Of the object that it has created. */
  readonly createdUid?: string;
}

const resourcePath =
  /^(\/(?:api|apis\/[^/]+)\/[^/]+(?:\/namespaces\/([^/]+)(?!\/(?:status|finalize)$))?\/([^/]+)(?:\/([^/]+))?)(\/[^/]+)?$/;
const verbs = { GET: 'get', POST: 'create', PUT: 'update', PATCH: 'patch', DELETE: 'delete' };

/** `undefined` for what is no part of a controller's work: discovery, events, and reviews, which are questions. */
export function callOf({ method, path, contentType }: ApiTransportRequest): ApiCall | undefined {
  const [, whole, namespace, resource, name, subresource = ''] = resourcePath.exec(path.split('?')[0] ?? '') ?? [];
  if (resource === undefined || resource === 'events' || /^\/apis\/auth\w+\.k8s\.io\//.test(path)) return undefined;
  const verb = contentType.includes('apply') ? 'apply' : method === 'GET' && !name ? 'list' : verbs[method];
  const where = name === undefined ? namespace && `in ${namespace}` : [namespace, name].filter(Boolean).join('/');
  const text = `${verb} ${resource}${subresource} ${decodeURIComponent(where ?? '')}`.trim();
  return { text, isWrite: method !== 'GET', objectPath: name === undefined ? undefined : whole };
}

/** Fields that a change names; more are only counted. */
const fieldsMax = 3;
const valueLengthMax = 40;
const bookkeeping = new Set(['metadata.resourceVersion', 'metadata.managedFields', 'metadata.generation']);

/** What a write has made of an object: `spec.replicas = 3`. */
export function changeOf(before: ApiObject | undefined, after: ApiObject): string | undefined {
  if (before === undefined) return `made ${after.metadata?.name ?? after.kind}`;
  if (before.kind !== after.kind) return 'done';
  const fields = differences(before, after, '');
  if (fields.length === 0) return undefined;
  return (
    fields.slice(0, fieldsMax).join(', ') + (fields.length > fieldsMax ? ` and ${fields.length - fieldsMax} more` : '')
  );
}

/** `spec.size = 3`, `spec.sign removed`: one for each field below `path` that differs. */
export function differences(before: unknown, after: unknown, path: string): string[] {
  const text = JSON.stringify(after);
  if (bookkeeping.has(path) || JSON.stringify(before) === text) return [];
  if (after === undefined) return [`${path} removed`];
  if (typeof after !== 'object' || after === null) {
    return [`${path} = ${text.length > valueLengthMax ? `${text.slice(0, valueLengthMax)}…` : text}`];
  }
  const old = typeof before === 'object' && before !== null ? before : {};
  return Object.keys({ ...old, ...after }).flatMap((name) =>
    differences(Reflect.get(old, name), Reflect.get(after, name), path === '' ? name : `${path}.${name}`),
  );
}
