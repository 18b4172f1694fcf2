import { Lease, Pod, PodDisruptionBudget, type ResourceTable } from '@orrery/api';
import type { Host } from '@orrery/runtime';
import type { AdmissionChain } from '../admission/admission.ts';
import type { Authentication } from '../authentication/create-authentication.ts';
import type { ServiceAccountTokens } from '../authentication/service-account-tokens.driver.ts';
import type { Authorizer } from '../authorization/authorizer.ts';
import type { ObjectCache } from '../cache/object-cache.ts';
import { ConnectAdmission } from '../node-proxy/connect-admission.ts';
import { HttpProxyHandler } from '../node-proxy/http-proxy-handler.driver.ts';
import type { NodeConnection } from '../node-proxy/node-connection.driver.ts';
import { PodConnectHandler } from '../node-proxy/pod-connect-handler.ts';
import type { FieldTracker } from '../registry/field-tracker.ts';
import type { ObjectDecoder } from '../registry/object-decoder.ts';
import type { ObjectDeleter } from '../registry/object-deleter.ts';
import type { ObjectLookup } from '../registry/object-lookup.ts';
import type { ObjectReader } from '../registry/object-reader.ts';
import type { ObjectStore } from '../registry/object-store.ts';
import type { ObjectUpdater } from '../registry/object-updater.ts';
import type { ResourceHandler } from '../registry/resource-handler.ts';
import type { SystemWriter } from '../registry/system-writer.ts';
import type { MetricsHandler } from '../simulated-metrics/metrics-handler.ts';
import type { ServiceResolver } from '../webhooks/service-resolver.ts';
import type { SimulatedAddresses } from '../webhooks/simulated-addresses.ts';
import { AdmittedCreation } from './admitted-creation.ts';
import { BindingHandler } from './binding-handler.ts';
import { ComponentStatusHandler, componentLeases } from './component-status-handler.ts';
import { EvictionHandler } from './eviction-handler.ts';
import { LeaseRenewals } from './lease-renewals.ts';
import { ResourceRoutes, type SpecialHandler } from './resource-routes.ts';
import { ReviewHandler } from './review-handler.ts';
import { ScaleHandler } from './scale-handler.ts';
import { SettledWrites } from './settled-writes.ts';
import { TokenRequestHandler } from './token-request-handler.ts';

export interface RouteInputs {
  readonly table: ResourceTable;
  readonly cache: ObjectCache;
  readonly objects: ObjectStore;
  readonly lookup: ObjectLookup;
  readonly admission: AdmissionChain;
  readonly decoder: ObjectDecoder;
  readonly fields: FieldTracker;
  readonly reader: ObjectReader;
  readonly updater: ObjectUpdater;
  readonly deleter: ObjectDeleter;
  readonly writer: SystemWriter;
  readonly generic: ResourceHandler;
  readonly authentication: Authentication;
  readonly authorizer: Authorizer;
  readonly tokens: ServiceAccountTokens;
  readonly services: ServiceResolver;
  readonly simulatedAddresses: SimulatedAddresses;
  readonly kubelets: NodeConnection | undefined;
  readonly simulatedMetrics: MetricsHandler;
  readonly host: Host;
}

/** Who answers which resource and subresource. */
export function builtInRoutes(inputs: RouteInputs): ResourceRoutes {
  const { table, cache, authentication, authorizer, tokens, services, simulatedAddresses, kubelets, host } = inputs;
  const { objects, lookup, admission, decoder, fields, reader, updater, generic } = inputs;
  const pods = table.mustFind(Pod);
  const budgets = table.mustFind(PodDisruptionBudget);
  const binding = new BindingHandler(pods, objects, decoder, admission, host);
  const connections = new ConnectAdmission(admission, authorizer, table.release);
  const connect = new PodConnectHandler(table, lookup, kubelets, connections, simulatedAddresses);
  const proxy = new HttpProxyHandler(reader, services, simulatedAddresses, connections);
  const review = new AdmittedCreation(
    new ReviewHandler(authorizer, authentication.requests, decoder, fields, host.clock),
    admission,
  );
  const token = new TokenRequestHandler(reader, cache, table, decoder, tokens, admission, host, authentication.signer);
  const findLease = (name: string) =>
    lookup.cached(table.mustFind(Lease), 'kube-system', name)?.object as Lease | undefined;
  const renewals = new LeaseRenewals(cache, host.clock, componentLeases).start();
  const settled = new SettledWrites(generic, cache);
  const metrics: SpecialHandler = {
    handle: (context) => (inputs.simulatedMetrics.serves(context) ? inputs.simulatedMetrics : generic).handle(context),
  };
  return new ResourceRoutes(generic, {
    'admissionregistration.k8s.io/mutatingadmissionpolicies': settled,
    'admissionregistration.k8s.io/mutatingadmissionpolicybindings': settled,
    'admissionregistration.k8s.io/mutatingwebhookconfigurations': settled,
    'admissionregistration.k8s.io/validatingadmissionpolicies': settled,
    'admissionregistration.k8s.io/validatingadmissionpolicybindings': settled,
    'admissionregistration.k8s.io/validatingwebhookconfigurations': settled,
    'apiregistration.k8s.io/apiservices': settled,
    scale: new ScaleHandler(reader, updater, decoder, fields),
    '/componentstatuses': new ComponentStatusHandler(
      cache,
      findLease,
      (lease) => renewals.ageOf(lease),
      (context) => generic.represent(context),
    ),
    '/pods/eviction': new EvictionHandler({ ...inputs, budgets }),
    'authentication.k8s.io/selfsubjectreviews': review,
    'authentication.k8s.io/tokenreviews': review,
    'authorization.k8s.io/localsubjectaccessreviews': review,
    'authorization.k8s.io/selfsubjectaccessreviews': review,
    'authorization.k8s.io/selfsubjectrulesreviews': review,
    'authorization.k8s.io/subjectaccessreviews': review,
    'metrics.k8s.io/nodes': metrics,
    'metrics.k8s.io/pods': metrics,
    '/pods/proxy': proxy,
    '/services/proxy': proxy,
    '/nodes/proxy': connect,
    '/pods/log': connect,
    '/pods/exec': connect,
    '/pods/attach': connect,
    '/pods/portforward': connect,
    '/bindings': binding,
    '/pods/binding': binding,
    '/serviceaccounts/token': token,
  });
}
