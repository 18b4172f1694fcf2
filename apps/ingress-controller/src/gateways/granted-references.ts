import { type ApiObject, keyOf, keyText, type ObjectKey } from '@orrery/api/objects';
import type { Lister } from '@orrery/client';
import { gatewayGroup } from '../ingress-config.ts';
import type { References } from '../references/references.ts';
import type { Certificate, ServicePortName } from '../routing/route.ts';
import type { BackendReference, Gateway, HttpRoute, Reference, ReferenceGrant } from './gateway-api.ts';
import type { Fault } from './verdicts.ts';

/** Follows references of the Gateway API. One into another namespace needs a ReferenceGrant there. */
export class GrantedReferences {
  constructor(
    private readonly references: References,
    private readonly grants: Pick<Lister<ReferenceGrant>, 'list'>,
  ) {}

  backend(route: HttpRoute, reference: BackendReference): ServicePortName | Fault {
    const key = this.keyOf(route, reference, 'Service', 'InvalidKind');
    if ('reason' in key) return key;
    const service = { ...key, port: reference.port ?? 0 };
    const message = this.references.problemOf(service);
    return message ? { reason: 'BackendNotFound', message } : service;
  }

  certificate(gateway: Gateway, reference: Reference | undefined): Certificate | Fault {
    const reason = 'InvalidCertificateRef';
    if (!reference) return { reason, message: 'the listener names no certificate' };
    const key = this.keyOf(gateway, reference, 'Secret', reason);
    const found = 'reason' in key ? key : this.references.certificate(key);
    return typeof found === 'string' ? { reason, message: found } : found;
  }

  private keyOf(from: ApiObject, to: Reference, kind: string, reasonForOtherKinds: string): ObjectKey | Fault {
    if (to.group || (to.kind ?? kind) !== kind)
      return { reason: reasonForOtherKinds, message: `${to.name} is no ${kind} of the core group` };
    const { namespace } = keyOf(from);
    const key = { namespace: to.namespace ?? namespace, name: to.name };
    const permits = ({ spec }: ReferenceGrant) =>
      spec.from.some((one) => one.group === gatewayGroup && one.kind === from.kind && one.namespace === namespace) &&
      spec.to.some((one) => one.group === '' && one.kind === kind && (one.name ?? key.name) === key.name);
    if (key.namespace === namespace || this.grants.list(key.namespace).some(permits)) return key;
    return { reason: 'RefNotPermitted', message: `no ReferenceGrant permits the ${kind} ${keyText(key)}` };
  }
}
