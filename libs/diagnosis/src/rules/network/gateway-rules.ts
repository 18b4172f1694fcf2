import { type ApiObject, Secret } from '@orrery/api/objects';
import { missingObject } from '../../engine/causes.ts';
import { type DescribedRule, type Finding, healthy, progressing, ruleFor, unknown } from '../../engine/rule.ts';
import { conditionOf } from '../../engine/status.ts';
import { idText, objectId } from '../../model/object-id.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { graceMs, problemAfter } from '../relations/grace-period.ts';
import { type Gateway, gatewayKind, missingGrant, rejectedCondition, type WithConditions } from './gateway-api.ts';
import { missingInNamespace } from './service-backend.ts';

type GatewayClass = ApiObject & {
  readonly spec: { readonly controllerName: string };
  readonly status?: WithConditions;
};

export const gatewayRules: readonly DescribedRule[] = [
  ruleFor<GatewayClass>(
    gatewayKind('GatewayClass'),
    { problems: ['rejection by its controller'], notes: ['no response from its controller'] },
    checkClass,
  ),
  ruleFor<Gateway>(
    gatewayKind('Gateway'),
    {
      problems: ['a missing class, certificate or ReferenceGrant', 'failed conditions, also of listeners'],
      notes: ['no response from its controller'],
    },
    checkGateway,
  ),
];

function checkClass(gatewayClass: GatewayClass, view: ClusterView): Finding {
  if (conditionOf(gatewayClass, 'Accepted')?.status === 'True') return healthy('Accepted', 'is accepted');
  const waiting = unknown('Pending', `has not been accepted by its controller ${gatewayClass.spec.controllerName}`);
  return rejectedCondition(view, gatewayClass, gatewayClass.status) ?? waiting;
}

function checkGateway(gateway: Gateway, view: ClusterView): Finding {
  const { metadata, spec, status } = gateway;
  const dangling = problemAfter(view, metadata.creationTimestamp, graceMs.reference);
  const classId = objectId(gatewayKind('GatewayClass'), '', spec.gatewayClassName);
  const missing = missingObject(view, classId);
  if (missing)
    return dangling('NoController', 'has no controller', { cause: missing, fields: ['spec.gatewayClassName'] });
  for (const { name, tls } of spec.listeners ?? []) {
    const cause = (tls?.certificateRefs ?? [])
      .filter(({ kind = 'Secret' }) => kind === 'Secret')
      .map((reference) => objectId(Secret, reference.namespace ?? metadata.namespace, reference.name))
      .map((secret) => missingInNamespace(view, secret) ?? missingGrant(view, gateway, secret))
      .find(Boolean);
    if (cause)
      return dangling('InvalidCertificateRef', `has no certificate for its listener ${name}`, {
        cause,
        fields: ['spec.listeners'],
      });
  }
  const rejected =
    rejectedCondition(view, gateway, status) ??
    status?.listeners
      ?.map((listener) => rejectedCondition(view, gateway, listener, ` on listener ${listener.name}`))
      .find(Boolean);
  if (rejected) return rejected;
  if (conditionOf(gateway, 'Programmed')?.status === 'True') return healthy('Programmed', 'is programmed');
  return progressing('Pending', `waits for the controller of ${idText(classId)}`, { dependsOn: [classId] });
}
