import { Service } from '@orrery/api/objects';
import { type DescribedRule, type Finding, healthy, problem, ruleFor, unknown } from '../../engine/rule.ts';
import { eventEvidence } from '../../engine/status.ts';
import { counted } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { absentService, graceMs, lastSpecChange, problemAfter } from '../relations/grace-period.ts';
import { endpointTrouble, isServing, podsOfService } from './service-endpoints.ts';

export const serviceRules: readonly DescribedRule[] = [
  ruleFor(
    Service,
    {
      problems: ['a selector that matches no pod', 'no ready pod', 'an unknown `targetPort` name'],
      notes: [
        'an undeclared `targetPort` number',
        'no selector and no endpoints',
        'a NetworkPolicy that blocks its ports',
        'an IP address as `externalName`',
      ],
    },
    checkService,
  ),
  ruleFor(Service, { problems: ['a load balancer without an address'] }, checkLoadBalancer),
];

function checkService(service: Service, view: ClusterView): Finding | undefined {
  const { metadata, spec } = service;
  if (metadata.deletionTimestamp) return undefined;
  if (spec.type === 'ExternalName') {
    if (!/^\d+(\.\d+){3}$/.test(spec.externalName ?? ''))
      return healthy('ExternalName', `is an alias of ${spec.externalName}`);
    const text = `has the IP address ${spec.externalName} as its externalName, which DNS treats as a host name`;
    return unknown('ExternalNameIsAddress', text, { fields: ['spec.externalName'] });
  }
  const trouble = endpointTrouble(service, view);
  const pods = podsOfService(service, view);
  if (trouble || pods.length === 0) return trouble;
  return healthy('Serving', `has ${pods.filter(isServing).length} of ${counted(pods.length, 'pod')} ready`);
}

function checkLoadBalancer(service: Service, view: ClusterView): Finding | undefined {
  const { metadata, spec, status } = service;
  if (spec.type !== 'LoadBalancer' || metadata.deletionTimestamp) return undefined;
  if (status?.loadBalancer?.ingress?.length || spec.externalIPs?.length) return undefined;
  const [reason, symptom, fields] = ['LoadBalancerPending', 'has no external address', ['spec.type']];
  const cause = spec.loadBalancerClass
    ? undefined
    : absentService(view, 'cloud-controller-manager', metadata.creationTimestamp);
  if (cause) return problem(reason, symptom, { cause });
  const events = view.events(service).filter((event) => /LoadBalancer|Allocation|Model$/.test(event.reason));
  const failure = events.find(({ isWarning }) => isWarning);
  if (failure) return problem(reason, `${symptom}: ${failure.message}`, { fields, evidence: eventEvidence(failure) });
  if (view.isImported) return unknown(reason, symptom);
  if (events.length > 0) {
    return problemAfter(view, metadata.creationTimestamp, graceMs.operation)(reason, 'waits for its load balancer', {
      isSymptom: true,
    });
  }
  const controller = spec.loadBalancerClass
    ? `controller for the loadBalancerClass ${spec.loadBalancerClass}`
    : 'load balancer controller';
  const finding = problemAfter(view, lastSpecChange(service), graceMs.controller);
  return finding(reason, `${symptom}: no ${controller} has assigned one`, { fields });
}
