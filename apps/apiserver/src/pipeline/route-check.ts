import {
  ApiError,
  badRequest,
  methodNotAllowed,
  notFound,
  protobufMediaType,
  type ResourceInfo,
  releaseOf,
  unknownResource,
} from '@orrery/api';
import type { ApiRequest } from '../http/api-request.ts';
import { pageNotFound } from '../http/page-not-found.ts';
import { passedThrough } from '../negotiation/protobuf-responder.ts';
import { checkNameParameter } from '../registry/name-parameter.ts';
import type { ResourceRequest } from '../request-info/request-info.ts';

const objectTypes = ['application/json', 'application/yaml', protobufMediaType];
const listTypes = [...objectTypes, 'application/json;stream=watch', `${protobufMediaType};stream=watch`];
const acceptedTypes = [...objectTypes, '*/*'];
const patchTypes = ['json-patch+json', 'merge-patch+json', 'strategic-merge-patch+json', 'apply-patch+yaml'].map(
  (type) => `application/${type}`,
);

/** Throws unless the resource has the request's scope, subresource and verb. Upstream routes built-in and custom resources by different rules. */
export function checkRoute(info: ResourceInfo, target: ResourceRequest, request: ApiRequest): void {
  if (info.custom) checkCustomRoute(info, target);
  else checkBuiltInRoute(info, target, request);
  if (target.name !== '' && target.subresource === '' && target.verb !== 'create' && target.verb !== 'update')
    checkNameParameter(target.name);
}

function checkCustomRoute(info: ResourceInfo, target: ResourceRequest): void {
  const { verb, name } = target;
  if (!isInScope(info, target) && !(info.namespaced && isListing(target))) throw pageNotFound(releaseOf(info));
  const verbs = verbsOf(info, target);
  if (verbs === undefined) throw notFound(info, name);
  if (!verbs.includes(verb)) throw methodNotAllowed(info, verb === 'options' ? '' : verb);
  if (lacksName(target)) throw badRequest('name must be provided');
}

function checkBuiltInRoute(info: ResourceInfo, target: ResourceRequest, request: ApiRequest): void {
  const { verb, name, subresource } = target;
  const verbs = verbsOf(info, target);
  const isScoped = isInScope(info, target);
  if (verbs === undefined || !(isScoped || (info.namespaced && name === ''))) throw unknownResource();
  // Discovery does not name OPTIONS, but a proxy passes it on.
  if (subresource === 'proxy' && (verb === 'options' || verbs.includes(verb))) return;
  if (target.rest.length > 0) throw unknownResource();
  const isMisplaced =
    lacksName(target) || (verb === 'create' && name !== '' && subresource === '') || !(isScoped || isListing(target));
  if (!verbs.includes(verb) || isMisplaced || request.method === 'HEAD')
    throw routingError(405, 'MethodNotAllowed', 'the server does not allow this method on the requested resource');
  if (!passedThrough.has(subresource)) checkMediaTypes(target, request);
}

function checkMediaTypes(target: ResourceRequest, request: ApiRequest): void {
  if (target.verb === 'patch' && !namesOneOf(request.header('content-type') ?? '', patchTypes))
    throw routingError(415, 'UnsupportedMediaType', '415: Unsupported Media Type');
  if (namesOneOf(request.header('accept') || '*/*', acceptedTypes)) return;
  const available = isListing(target) ? listTypes : objectTypes;
  throw routingError(406, 'NotAcceptable', `406: Not Acceptable\n\nAvailable representations: ${available.join(', ')}`);
}

function namesOneOf(header: string, types: readonly string[]): boolean {
  return types.includes(header) || header.split(',').some((clause) => types.includes(clause.replace(/;.*/, '').trim()));
}

function verbsOf(info: ResourceInfo, { subresource }: ResourceRequest): readonly string[] | undefined {
  return subresource === '' ? info.verbs : info.subresources.find(({ name }) => name === subresource)?.verbs;
}

function isInScope({ namespaced }: ResourceInfo, { namespace }: ResourceRequest): boolean {
  return namespaced === (namespace !== '');
}

function isListing({ verb }: ResourceRequest): boolean {
  return verb === 'list' || verb === 'watch';
}

function lacksName({ verb, name }: ResourceRequest): boolean {
  return name === '' && (verb === 'update' || verb === 'patch');
}

function routingError(code: number, reason: string, message: string): ApiError {
  return new ApiError({ ...unknownResource().status, code, reason, message });
}
