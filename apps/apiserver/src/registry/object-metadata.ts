import {
  type ApiError,
  type ApiObject,
  badRequest,
  conflict,
  invalid,
  invalidValue,
  unknownFailure,
} from '@orrery/api';
import { type ResourceContext, writeOptionsOf } from './resource-context.ts';

/** The namespace of the body must be that of the path; a body without one takes it over. */
export function adoptNamespace(object: ApiObject, context: ResourceContext): void {
  const { info, target } = context;
  if (!info.namespaced) {
    delete object.metadata.namespace;
    return;
  }
  const given = object.metadata.namespace ?? '';
  if (given !== '' && given !== target.namespace) {
    throw badRequest('the namespace of the provided object does not match the namespace sent on the request');
  }
  if (target.namespace === '') throw badRequest('an empty namespace may not be set during creation');
  object.metadata.namespace = target.namespace;
}

/** The name of the body must be that of the path. */
export function adoptName(object: ApiObject, context: ResourceContext): void {
  const { target } = context;
  const given = object.metadata.name ?? '';
  if (given === '') {
    throw badRequest(`the name of the object (${target.name} based on URL) was undeterminable: name must be provided`);
  }
  if (given !== target.name) {
    throw badRequest(`the name of the object (${given}) does not match the name on the URL (${target.name})`);
  }
}

/** Throws `Conflict` or `Invalid` unless the writer knows the state that it replaces. `0` becomes the current version. */
export function checkResourceVersion(
  object: ApiObject,
  context: ResourceContext,
  revision: number,
  unconditional: boolean,
): void {
  const { info, target } = context;
  const given = revisionOf(object);
  if (given === 0) {
    if (object.metadata.resourceVersion) object.metadata.resourceVersion = String(revision);
    if (unconditional) return;
    const error = invalidValue('metadata.resourceVersion', 0, 'must be specified for an update');
    throw invalid({ group: info.group, kind: info.resource }, target.name, [error]);
  }
  if (given !== revision) throw conflict(info, target.name);
}

/** 0 where there is none. Throws for a malformed one, with upstream's 500. */
export function revisionOf({ metadata: { resourceVersion = '' } }: ApiObject): number {
  if (/^\d*$/.test(resourceVersion)) return Number(resourceVersion);
  throw unknownFailure(`strconv.ParseUint: parsing ${JSON.stringify(resourceVersion)}: invalid syntax`);
}

/** Throws `Conflict` when the object is another one of the same name. In a patch the uid is no precondition, but an immutable field. */
export function checkUid(object: ApiObject, old: ApiObject, context: ResourceContext): void {
  const given = object.metadata.uid ?? '';
  if (given === '' || given === old.metadata.uid || context.target.verb === 'patch') return;
  throw failedPrecondition(context, 'UID', given, old.metadata.uid);
}

/** The `Conflict` that upstream's storage reports. */
export function failedPrecondition(
  context: ResourceContext,
  field: 'UID' | 'ResourceVersion',
  wanted: string,
  actual: string,
): ApiError {
  const detail = `Precondition failed: ${field} in precondition: ${wanted}, ${field} in object meta: ${actual}`;
  const error = `StorageError: invalid object, Code: 4, Key: ${upstreamKey(context)}, ResourceVersion: 0`;
  return conflict(context.info, context.target.name, `${error}, AdditionalErrorMsg: ${detail}`);
}

const upstreamPrefixes: Readonly<Record<string, string>> = {
  apiservices: 'apiregistration.k8s.io/apiservices',
  customresourcedefinitions: 'apiextensions.k8s.io/customresourcedefinitions',
  endpoints: 'services/endpoints',
  ingresses: 'ingress',
  nodes: 'minions',
  replicationcontrollers: 'controllers',
  services: 'services/specs',
};

/** The etcd key that upstream's error names. */
function upstreamKey(context: ResourceContext): string {
  const {
    info: { custom, group, resource, namespaced },
    target,
  } = context;
  const prefix = custom ? `${group}/${resource}` : (upstreamPrefixes[resource] ?? resource);
  const root = writeOptionsOf(context).dryRun ? '' : '/registry';
  return [root, prefix, ...(namespaced ? [target.namespace] : []), target.name].join('/');
}

/** What a POST may not set, and so neither its field manager nor admission sees. */
export function dropSystemFields({ metadata }: { readonly metadata: Partial<ApiObject['metadata']> }): void {
  for (const field of [
    'uid',
    'creationTimestamp',
    'deletionTimestamp',
    'deletionGracePeriodSeconds',
    'selfLink',
  ] as const)
    if (field in metadata) delete metadata[field];
}

/** What strategies drop from a new object, and upstream does not. Only its storage clears `selfLink` and `resourceVersion`. */
export function keptSystemFields({ metadata }: ApiObject, isDryRun: boolean): Partial<ApiObject['metadata']> {
  const { deletionTimestamp, deletionGracePeriodSeconds, selfLink, resourceVersion } = metadata;
  return {
    ...(deletionTimestamp && { deletionTimestamp }),
    ...(deletionGracePeriodSeconds !== undefined && { deletionGracePeriodSeconds }),
    ...(isDryRun && selfLink && { selfLink }),
    ...(isDryRun && resourceVersion && { resourceVersion }),
  };
}

/** Throws `Conflict` where an object that does not exist is to be a certain one. */
export function checkNoUid(object: ApiObject, { info, target }: ResourceContext): void {
  const given = object.metadata.uid ?? '';
  if (given === '') return;
  const detail = `uid mismatch: the provided object specified uid ${given}, and no existing object was found`;
  throw conflict(info, target.name, detail);
}
