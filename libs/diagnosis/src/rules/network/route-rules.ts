import { type ApiObject, labelSelectorMatcher, Namespace, Service } from '@orrery/api/objects';
import { type DescribedRule, type Finding, ruleFor, unknown } from '../../engine/rule.ts';
import type { Statement } from '../../model/diagnosis.ts';
import { type ObjectId, objectId } from '../../model/object-id.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { graceMs, problemAfter } from '../relations/grace-period.ts';
import {
  type Gateway,
  type GatewayReference,
  gatewayKind,
  type Listener,
  missingGrant,
  rejectedCondition,
  type WithConditions,
} from './gateway-api.ts';
import { backendTrouble, missingInNamespace } from './service-backend.ts';

interface Route extends ApiObject {
  readonly spec: {
    readonly parentRefs?: readonly GatewayReference[];
    readonly rules?: readonly { readonly backendRefs?: readonly GatewayReference[] }[];
  };
  readonly status?: { readonly parents?: readonly (WithConditions & { readonly parentRef: GatewayReference })[] };
}

export const routeRules: readonly DescribedRule[] = ['HTTPRoute', 'GRPCRoute', 'TLSRoute', 'TCPRoute', 'UDPRoute'].map(
  (kind) =>
    ruleFor<Route>(
      gatewayKind(kind),
      {
        problems: [
          'a missing parent, listener, backend or ReferenceGrant',
          'exclusion by `allowedRoutes`',
          'a failing backend',
          'failed conditions',
        ],
        notes: ['no response from a Gateway'],
      },
      checkRoute,
    ),
);

function checkRoute(route: Route, view: ClusterView): Finding | Finding[] | undefined {
  const { parentRefs = [], rules = [] } = route.spec;
  const gateways = parentRefs.filter(({ kind = 'Gateway' }) => kind === 'Gateway');
  const dangling = problemAfter(view, route.metadata.creationTimestamp, graceMs.reference);
  const findings = gateways
    .flatMap((parent) => attachmentObstacle(route, parent, view) ?? [])
    .map((cause) => dangling('NotAttached', 'is not attached', { cause, fields: ['spec.parentRefs'] }));
  for (const reference of rules.flatMap(({ backendRefs = [] }) => backendRefs)) {
    const { group, kind = 'Service', namespace = route.metadata.namespace, name, port, weight } = reference;
    if (group || kind !== 'Service' || weight === 0) continue;
    const symptom = 'cannot reach its backend';
    // A mesh's routes, whose parent is a Service, need no grant.
    const cause = gateways.length > 0 && missingGrant(view, route, objectId(Service, namespace, name));
    const finding = cause
      ? dangling('BackendUnavailable', symptom, { cause })
      : backendTrouble(view, route, { namespace, name, port }, symptom);
    if (finding) findings.push({ ...finding, fields: ['spec.rules'] });
  }
  if (findings.some(({ health }) => health === 'problem')) return findings;
  const parents = (route.status?.parents ?? []).filter(({ parentRef }) =>
    parentRefs.some(({ name }) => name === parentRef.name),
  );
  findings.push(
    ...parents.flatMap((parent) => rejectedCondition(view, route, parent, ` at ${parent.parentRef.name}`) ?? []),
  );
  if (parents.length > 0 || gateways.length === 0) return findings;
  const dependsOn = gateways.map((parent) => gatewayId(route, parent));
  return [...findings, unknown('Pending', 'has not been accepted by a Gateway', { dependsOn })];
}

function gatewayId({ metadata }: Route, { namespace = metadata.namespace, name }: GatewayReference): ObjectId {
  return objectId(gatewayKind('Gateway'), namespace, name);
}

function attachmentObstacle(route: Route, parent: GatewayReference, view: ClusterView): Statement | undefined {
  const object = gatewayId(route, parent);
  const gateway = view.find(object) as Gateway | undefined;
  if (!gateway) return missingInNamespace(view, object);
  const listeners = (gateway.spec.listeners ?? []).filter(
    ({ name, port }) => (parent.sectionName ?? name) === name && (parent.port ?? port) === port,
  );
  if (listeners.length === 0) {
    const wanted = [parent.sectionName, parent.port && `on port ${parent.port}`].filter(Boolean).join(' ');
    return { object, reason: 'NoMatchingParent', text: `has no listener ${wanted}` };
  }
  const { namespace = '' } = route.metadata;
  const home = view.get(Namespace, '', namespace);
  const allows = ({ allowedRoutes }: Listener) => {
    const { from = 'Same', selector } = allowedRoutes?.namespaces ?? {};
    if (from === 'Selector') return !home || labelSelectorMatcher(selector).matches(home.metadata.labels);
    return from === 'All' || namespace === object.namespace;
  };
  const text = `has no listener whose allowedRoutes include namespace ${namespace}`;
  return listeners.some(allows)
    ? undefined
    : { object, reason: 'NotAllowedByListeners', text, fields: ['spec.listeners'] };
}
