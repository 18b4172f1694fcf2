import {
  type ApiObject,
  type CustomKind,
  CustomResourceDefinition,
  copyJson,
  ResourceTable,
  storageKey,
} from '@orrery/api';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { LocalWebhooks } from '../webhooks/local-webhooks.ts';
import type { WebhookClient, WebhookOwner } from '../webhooks/webhook-client.ts';
import type { AdmissionRequest, SimulatedAdmission } from './simulated-admission.ts';
import type { SimulatedBackends } from './simulated-backends.ts';

/** The parts of this server's own reviews that a response needs. */
type Review = { readonly apiVersion: string } & (
  | { readonly kind: 'AdmissionReview'; readonly request: AdmissionRequest }
  | {
      readonly kind: 'ConversionReview';
      readonly request: {
        readonly uid: string;
        readonly desiredAPIVersion: string;
        readonly objects: readonly ApiObject[];
      };
    }
);

const effects: Readonly<Record<Review['kind'], string>> = {
  AdmissionReview: 'its webhooks allow every request unchanged',
  ConversionReview: 'conversion only changes apiVersion, so a write fails if the other version lacks one of its fields',
};

/** Responds for healthy simulated webhooks, and calls all others through `remote`. */
export function withSimulatedWebhooks(
  remote: WebhookClient,
  backends: SimulatedBackends,
  admission: SimulatedAdmission,
  cache: ObjectCache,
): WebhookClient {
  return {
    call: async (call) => {
      const { service } = call.clientConfig;
      const owner = service && cachedOwner(cache, call.owner);
      if (!service || !owner || !backends.isHealthy(owner, service)) return remote.call(call);
      const review = call.review as Review;
      if (review.kind !== 'AdmissionReview' || backends.modeOf(owner) === 'healthy' || admission.isAllowed(service))
        backends.report(owner, service, effects[review.kind]);
      else if (admission.isEssential(review.request, service)) call.onExempt?.();
      else throw backends.notRun(owner, service);
      return { apiVersion: review.apiVersion, kind: review.kind, response: responseTo(review) };
    },
  };
}

/** Whether the stub converts the objects of a CRD. A webhook in this process takes precedence over it. */
export function hasSimulatedConversion(
  { definition, conversion }: CustomKind,
  backends: SimulatedBackends,
  cache: ObjectCache,
  local: LocalWebhooks | undefined,
): boolean {
  const service = conversion.strategy === 'Webhook' ? conversion.clientConfig.service : undefined;
  if (!service || local?.(service.namespace, service.name)) return false;
  const owner = cachedOwner(cache, { type: CustomResourceDefinition, name: definition });
  return owner !== undefined && backends.isHealthy(owner, service);
}

function cachedOwner(cache: ObjectCache, { type, name }: WebhookOwner): ApiObject | undefined {
  const key = storageKey(ResourceTable.builtIn().mustFind(type), '', name);
  return cache.resource(type.group, type.resource).get(key)?.object;
}

function responseTo({ kind, request }: Review): object {
  const { uid } = request;
  if (kind === 'AdmissionReview') return { uid, allowed: true };
  const converted = request.objects.map((object) => ({ ...copyJson(object), apiVersion: request.desiredAPIVersion }));
  return { uid, result: { status: 'Success' }, convertedObjects: converted };
}
