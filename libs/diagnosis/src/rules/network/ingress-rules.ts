import { Ingress, IngressClass, Secret } from '@orrery/api/objects';
import { missingObject } from '../../engine/causes.ts';
import { type DescribedRule, type Finding, healthy, problem, ruleFor, unknown } from '../../engine/rule.ts';
import { eventEvidence } from '../../engine/status.ts';
import { idOf, objectId } from '../../model/object-id.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { certificatesOf } from '../relations/certificates.ts';
import { absentService, graceMs, problemAfter } from '../relations/grace-period.ts';
import { backendTrouble, missingInNamespace } from './service-backend.ts';

const finds = {
  problems: ['a missing class, Service, port or TLS Secret', 'a failing backend', 'a stopped ingress controller'],
  notes: ['no address'],
};

export const ingressRules: readonly DescribedRule[] = [checkBackends, checkCertificates, checkAddress].map((check) =>
  ruleFor(Ingress, finds, (ingress, view) => (ingress.metadata.deletionTimestamp ? undefined : check(ingress, view))),
);

function checkBackends(ingress: Ingress, view: ClusterView): Finding[] {
  const { metadata, spec } = ingress;
  const routes = (spec.rules ?? []).flatMap(({ host = '', http }) =>
    (http?.paths ?? []).map(({ path = '/', backend }) => ({
      what: `${host}${path}`,
      field: 'spec.rules',
      service: backend.service,
    })),
  );
  routes.push({ what: 'to its default backend', field: 'spec.defaultBackend', service: spec.defaultBackend?.service });
  return routes.flatMap(({ what, field, service }) => {
    if (!service) return [];
    const port = service.port?.name || service.port?.number;
    const symptom = `cannot route ${what}`;
    const backend = { namespace: metadata.namespace, name: service.name, port };
    const finding =
      port === 'use-annotation'
        ? missingAction(ingress, service.name, symptom)
        : backendTrouble(view, ingress, backend, symptom);
    return finding ? { ...finding, fields: [field] } : [];
  });
}

/** The load balancer controllers of AWS and others read such a backend from an annotation. */
function missingAction({ metadata }: Ingress, name: string, symptom: string): Finding | undefined {
  const annotation = `alb.ingress.kubernetes.io/actions.${name}`;
  return metadata.annotations?.[annotation]
    ? undefined
    : problem('ActionNotFound', `${symptom}: it lacks the annotation ${annotation}`);
}

function checkCertificates(ingress: Ingress, view: ClusterView): Finding[] {
  const { namespace, creationTimestamp } = ingress.metadata;
  return (ingress.spec.tls ?? []).flatMap(({ secretName }) => {
    const cause = secretName && missingInNamespace(view, objectId(Secret, namespace, secretName));
    if (!cause) return [];
    const dependsOn = certificatesOf(view, objectId(Secret, namespace, secretName)).map(idOf);
    const finding = problemAfter(view, creationTimestamp, dependsOn.length > 0 ? graceMs.operation : graceMs.reference);
    return finding('CertificateNotFound', 'has no TLS certificate', { cause, dependsOn, fields: ['spec.tls'] });
  });
}

/** Some controllers publish no address, and some need no IngressClass, so only the lack of both is a problem. */
function checkAddress(ingress: Ingress, view: ClusterView): Finding {
  const { metadata, spec, status } = ingress;
  const [address] = status?.loadBalancer?.ingress ?? [];
  if (address) return healthy('Serving', `has the address ${address.ip ?? address.hostname}`);
  const [reason, symptom] = ['NoAddress', 'has no address'];
  const warning = view.events(ingress).find(({ isWarning }) => isWarning);
  const details = { fields: ['spec.ingressClassName'], evidence: eventEvidence(warning) };
  const finding = problemAfter(view, metadata.creationTimestamp, graceMs.reference);
  const missing = spec.ingressClassName && missingObject(view, objectId(IngressClass, '', spec.ingressClassName));
  if (missing) return finding(reason, symptom, { ...details, cause: missing });
  const className = spec.ingressClassName ?? metadata.annotations?.['kubernetes.io/ingress.class'];
  const stopped =
    (className ?? 'orrery') === 'orrery' && absentService(view, 'ingress-controller', metadata.creationTimestamp);
  if (stopped) return problem(reason, symptom, { cause: stopped });
  if (warning) return unknown(reason, `${symptom}; its last warning is: ${warning.message}`, details);
  if (className)
    return unknown(reason, `${symptom}: no ingress controller for the class ${className} has published one`, details);
  return unknown(reason, `${symptom}: it names no IngressClass, and no ingress controller has published one`, details);
}
