import {
  apiVersionOf,
  type KubernetesRelease,
  type ResourceInfo,
  ResourceTable,
  servedRows,
  storagePrefix,
} from '@orrery/api';
import type { Moment } from '@orrery/history';
import { formatTime, type Host } from '@orrery/runtime';
import { MetricsRegistry } from '@orrery/service';
import type { TrustedAuthorities } from '../authentication/certificates/trusted-authorities.ts';
import { Impersonation } from '../authentication/impersonation.ts';
import { RequestAuthenticator } from '../authentication/request/request-authenticator.ts';
import { TokenChain } from '../authentication/token-chain.ts';
import { Authorizer } from '../authorization/authorizer.ts';
import { MastersAuthorization } from '../authorization/masters-authorization.ts';
import { RbacAuthorization } from '../authorization/rbac/rbac-authorization.ts';
import type { RbacPolicy } from '../authorization/rbac/rbac-policy.ts';
import type { ObjectCache } from '../cache/object-cache.ts';
import { ConversionWebhook } from '../custom-resources/conversion-webhook.ts';
import { DefinitionCatalog, withDefinitionRules } from '../custom-resources/definition-catalog.ts';
import { ObjectVersions } from '../custom-resources/object-versions.ts';
import { ClientCertificateMetrics } from '../metrics/client-certificate-metrics.ts';
import { RequestMetrics } from '../metrics/request-metrics.ts';
import { WatchMetrics } from '../metrics/watch-metrics.ts';
import { RequestDeadline } from '../pipeline/request-deadline.ts';
import { type PipelineSteps, RequestPipeline, type RequestRoutes } from '../pipeline/request-pipeline.ts';
import { FieldTracker } from '../registry/field-tracker.ts';
import { ObjectDecoder } from '../registry/object-decoder.ts';
import { ObjectReader } from '../registry/object-reader.ts';
import { HealthRoutes } from '../server-info/health-routes.ts';
import { OpenApiEndpoints } from '../server-info/open-api-endpoints.ts';
import { PathRoutes } from '../server-info/path-routes.ts';
import { ReviewHandler } from '../subresources/review-handler.ts';
import { WatchHandler } from '../watch/watch-handler.ts';
import { WebhookCallError, type WebhookClient } from '../webhooks/webhook-client.ts';
import { ReadOnlyRoutes } from './read-only-routes.ts';
import type { RecordedStore } from './recorded-store.ts';

export interface PastState {
  readonly moment: Moment;
  readonly store: RecordedStore;
  readonly cache: ObjectCache;
  readonly rbac: RbacPolicy;
  readonly runtimeConfig: readonly string[] | undefined;
  readonly release: KubernetesRelease;
  readonly host: Host;
}

/**
 * The API server's pipeline and read path, without admission, flow control, aggregation or anything else that writes or opens a connection. It
 * authenticates bus users, and client certificates of `authorities`.
 */
export function pastPipeline(state: PastState, authorities?: TrustedAuthorities): RequestPipeline {
  const { cache, rbac, host } = state;
  const catalog = new DefinitionCatalog(withDefinitionRules(new ResourceTable(rowsOf(state))), cache);
  const metrics = new MetricsRegistry();
  const authorizer = new Authorizer([new MastersAuthorization(), new RbacAuthorization(rbac)]);
  const methods = { tokens: new TokenChain([]), apiAudiences: [], anonymous: { enabled: false } };
  const steps: PipelineSteps = {
    authenticator: new RequestAuthenticator({ ...methods, ...(authorities && { authorities }) }),
    audit: undefined,
    impersonation: new Impersonation(authorizer, catalog.table.release),
    flowGate: { pass: (_request, _target, _user, _headers, work) => work() },
    authorizer,
    deadline: new RequestDeadline(host.timers),
    metrics: new RequestMetrics(metrics, host.clock, (...path) => catalog.find(...path) !== undefined),
    certificateMetrics: new ClientCertificateMetrics(metrics, host.clock),
  };
  return new RequestPipeline(catalog, steps, routesOf(state, catalog, steps, metrics), host);
}

function routesOf(
  { moment: { revision, timeMs }, store, cache, host }: PastState,
  catalog: DefinitionCatalog,
  { authorizer, authenticator }: PipelineSteps,
  metrics: MetricsRegistry,
): RequestRoutes {
  const moment = `revision ${revision} (${formatTime(timeMs)})`;
  const versions = new ObjectVersions(new ConversionWebhook(noWebhooks(moment), host));
  const reader = new ObjectReader(cache, store, versions, catalog);
  const resources = new ReadOnlyRoutes({
    moment,
    encrypted: store.encrypted,
    cache,
    reader,
    watches: new WatchHandler(reader, cache, versions, new WatchMetrics(metrics), host),
    reviews: new ReviewHandler(
      authorizer,
      authenticator,
      new ObjectDecoder(catalog),
      new FieldTracker(catalog, versions, host.clock),
      host.clock,
    ),
    clock: { now: () => timeMs, monotonic: () => host.clock.monotonic() },
  });
  const openApi = new OpenApiEndpoints(catalog, host.clock);
  const noIssuer = { answer: () => undefined };
  const paths = new PathRoutes(catalog, '127.0.0.1', new HealthRoutes([]), openApi, noIssuer, () => metrics.text());
  return {
    resource: (context) => resources.handle(context),
    path: (request) => paths.answer(request),
    isRemote: () => false,
    remote: () => undefined,
  };
}

/** A recording does not say which APIs were enabled: alpha and beta resources are also served where they have objects. */
function rowsOf({ store, runtimeConfig, release }: PastState): ResourceInfo[] {
  const table = ResourceTable.builtIn(release);
  // The settings are today's, and the version may be that before an upgrade.
  const prefixes = ['api/', ...table.all().map((row) => `${apiVersionOf(row)}=`)];
  const settings = runtimeConfig?.filter((setting) => prefixes.some((prefix) => `${setting}=`.startsWith(prefix)));
  const served = new Set(servedRows(table, settings));
  const reachable = new Set([...served].map((row) => storagePrefix(row)));
  return table
    .all()
    .filter((row) => served.has(row) || (!reachable.has(storagePrefix(row)) && store.has(storagePrefix(row))));
}

function noWebhooks(moment: string): WebhookClient {
  const problem = `webhooks are not called at ${moment}; request the version that the object is stored in`;
  return { call: () => Promise.reject(new WebhookCallError(problem)) };
}
