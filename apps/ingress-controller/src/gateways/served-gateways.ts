import { type ApiObject, Namespace, resourceType } from '@orrery/api/objects';
import { type ControllerContext, EntranceKeeper } from '../entrances/entrance-keeper.ts';
import { className, controllerName, gatewayGroup } from '../ingress-config.ts';
import type { Gateway, GatewayClass, HttpRoute, ReferenceGrant } from './gateway-api.ts';
import { planGateways } from './plan-gateways.ts';

/** `versionOf` tells in which version the installed definitions serve a resource. */
export function servedGateways(context: ControllerContext, versionOf: (resource: string) => string): EntranceKeeper {
  return new EntranceKeeper(context, (watches) => {
    const watch = <T extends ApiObject>(resource: string, kind: string, namespaced = true) => {
      const type = { ...resourceType<T>(gatewayGroup, versionOf(resource), resource), kind, namespaced };
      return watches.for<T>(type);
    };
    const objects = {
      classes: watch<GatewayClass>('gatewayclasses', 'GatewayClass', false),
      gateways: watch<Gateway>('gateways', 'Gateway'),
      routes: watch<HttpRoute>('httproutes', 'HTTPRoute'),
      grants: watch<ReferenceGrant>('referencegrants', 'ReferenceGrant'),
      namespaces: watches.for(Namespace),
    };
    return {
      kind: 'gateway',
      ownClass: { type: objects.classes.type, draft: { metadata: { name: className }, spec: { controllerName } } },
      informers: Object.values(objects),
      plan: (references) => planGateways(objects, references, context.host.clock.now()),
    };
  });
}
