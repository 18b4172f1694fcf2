import { type ResourceInfo, releaseOf } from '@orrery/api';
import type { CachedObject } from '../../cache/cached-object.ts';
import type { ObjectCache } from '../../cache/object-cache.ts';
import { isAdmissionConfiguration } from './request-matcher.ts';

/** Where webhook configurations, policies and bindings come from. */
export interface ConfigurationSource {
  /** In the order of their names; the same array until something changes. */
  objectsOf(resource: string): readonly Pick<CachedObject, 'object'>[];
  /** Requests for such a resource bypass all of them. */
  exempts(requested: ResourceInfo): boolean;
}

/** Those that were created through the API. */
export function storedConfigurations(cache: ObjectCache): ConfigurationSource {
  return {
    objectsOf: (resource) => cache.resource('admissionregistration.k8s.io', resource).range(''),
    exempts: (requested) => isAdmissionConfiguration(requested) || isExemptReview(requested),
  };
}

/** Token and access reviews: a broken webhook must not stop authentication and authorization. */
export function isExemptReview(requested: ResourceInfo): boolean {
  const isReview = requested.group === 'authentication.k8s.io' || requested.group === 'authorization.k8s.io';
  return isReview && releaseOf(requested).has('ExcludeAdmissionWebhookVirtualResources');
}
