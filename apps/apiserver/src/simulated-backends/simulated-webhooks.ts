import { type ApiObject, copyJson, ResourceTable, storageKey } from '@orrery/api';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { WebhookClient, WebhookOwner } from '../webhooks/webhook-client.ts';
import type { SimulatedBackends } from './simulated-backends.ts';

/** The parts of this server's own reviews that a response needs. */
type Review = { readonly apiVersion: string } & (
  | { readonly kind: 'AdmissionReview'; readonly request: { readonly uid: string } }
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
  ConversionReview: 'conversion only changes apiVersion, so fields that the other version lacks are dropped',
};

/** Responds for healthy simulated webhooks, and calls all others through `remote`. */
export function withSimulatedWebhooks(
  remote: WebhookClient,
  backends: SimulatedBackends,
  cache: ObjectCache,
): WebhookClient {
  return {
    call: async (call) => {
      const { service } = call.clientConfig;
      const owner = service && cachedOwner(cache, call.owner);
      if (!service || !owner || !backends.isHealthy(owner, service)) return remote.call(call);
      const review = call.review as Review;
      backends.report(owner, service, effects[review.kind]);
      return { apiVersion: review.apiVersion, kind: review.kind, response: responseTo(review) };
    },
  };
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
