import { type ApiObject, deepEqual, keyOf, keyText, type Namespace, type ResourceType } from '@orrery/api/objects';
import { isTerminating, type Lister } from '@orrery/client';
import type { Milliseconds } from '@orrery/runtime';
import type { Plan } from '../entrances/entrance.ts';
import { controllerName, gatewayGroup } from '../ingress-config.ts';
import { oldestFirst } from '../references/oldest-first.ts';
import type { References } from '../references/references.ts';
import type { Gateway, GatewayClass, HttpRoute, ParentStatus, ReferenceGrant } from './gateway-api.ts';
import { GrantedReferences } from './granted-references.ts';
import { noParameters, PlannedGateway } from './planned-gateway.ts';
import { type ReadRoute, readHttpRoute } from './read-http-route.ts';
import { conditionsOf } from './verdicts.ts';

interface Known<T extends ApiObject> {
  readonly type: ResourceType<T>;
  readonly lister: Pick<Lister<T>, 'get' | 'list'>;
}

export interface GatewayObjects {
  readonly classes: Known<GatewayClass>;
  readonly gateways: Known<Gateway>;
  readonly routes: Known<HttpRoute>;
  readonly grants: Known<ReferenceGrant>;
  readonly namespaces: Known<Namespace>;
}

/** Each Gateway of our classes is an entrance. Faults are told in conditions. */
export function planGateways(
  { classes, gateways, routes, grants, namespaces }: GatewayObjects,
  references: References,
  now: Milliseconds,
): Plan {
  const granted = new GrantedReferences(references, grants.lister);
  const statuses: Plan['statuses'][number][] = [];
  const served = new Set<string>();
  for (const object of classes.lister.list().filter(({ spec }) => spec.controllerName === controllerName)) {
    const conditions = conditionsOf(
      object,
      object.status,
      { Accepted: object.spec.parametersRef && noParameters },
      now,
    );
    statuses.push({ type: classes.type, object, status: { conditions } });
    if (!object.spec.parametersRef) served.add(object.metadata.name);
  }
  const own = gateways.lister.list().filter((one) => served.has(one.spec.gatewayClassName) && !isTerminating(one));
  const planned = new Map(own.map((one) => [keyText(keyOf(one)), new PlannedGateway(one, granted)]));
  for (const route of oldestFirst(routes.lister.list())) {
    const namespace = namespaces.lister.get({ namespace: '', name: keyOf(route).namespace });
    const parents = attach(route, readHttpRoute(route, granted), planned, namespace, now);
    // Only our entries are compared: controllers that each put theirs last would write for ever.
    if (deepEqual(parents, ownParents(route))) continue;
    const others = route.status?.parents?.filter((parent) => parent.controllerName !== controllerName) ?? [];
    statuses.push({ type: routes.type, object: route, status: { parents: [...others, ...parents] } });
  }
  for (const one of planned.values()) {
    statuses.push({
      type: gateways.type,
      object: one.gateway,
      status: one.status(references.service(one.serviceKey), now),
    });
  }
  return { entrances: [...planned.values()].flatMap((one) => one.entrance() ?? []), statuses, warnings: [] };
}

/** Attaches a route to those of its parents that are ours, and answers its status with each. */
function attach(
  route: HttpRoute,
  read: ReadRoute,
  gateways: ReadonlyMap<string, PlannedGateway>,
  ofRoute: Namespace | undefined,
  now: Milliseconds,
): ParentStatus[] {
  return (route.spec.parentRefs ?? []).flatMap((parentRef) => {
    const { group = gatewayGroup, kind = 'Gateway', namespace = keyOf(route).namespace, name } = parentRef;
    const gateway = group === gatewayGroup && kind === 'Gateway' && gateways.get(keyText({ namespace, name }));
    if (!gateway) return [];
    const verdicts = { Accepted: gateway.attach(route, read, parentRef, ofRoute), ResolvedRefs: read.unresolved };
    const before = ownParents(route).find((parent) => deepEqual(parent.parentRef, parentRef));
    return [{ parentRef, controllerName, conditions: conditionsOf(route, before, verdicts, now) }];
  });
}

function ownParents({ status }: HttpRoute): ParentStatus[] {
  return status?.parents?.filter((parent) => parent.controllerName === controllerName) ?? [];
}
