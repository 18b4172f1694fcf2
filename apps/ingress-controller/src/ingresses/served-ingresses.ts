import { Ingress, IngressClass } from '@orrery/api/objects';
import { type ControllerContext, EntranceKeeper } from '../entrances/entrance-keeper.ts';
import { className, controllerName } from '../ingress-config.ts';
import { planIngresses } from './plan-ingresses.ts';

export function servedIngresses(context: ControllerContext): EntranceKeeper {
  return new EntranceKeeper(context, (watches) => {
    const [ingresses, classes] = [context.informers.for(Ingress), watches.for(IngressClass)];
    return {
      kind: 'ingress',
      // Not marked as the default: admission would write it into Ingresses that a later controller should get.
      ownClass: { type: IngressClass, draft: { metadata: { name: className }, spec: { controller: controllerName } } },
      informers: [ingresses, classes],
      plan: (references) => planIngresses(ingresses.lister.list(), classes.lister.list(), references),
    };
  });
}
