import {
  type ApiObject,
  Ingress,
  labelSelectorMatcher,
  labelSetMatcher,
  Namespace,
  NetworkPolicy,
  type NetworkPolicyPeer,
  Pod,
  Service,
} from '@orrery/api/objects';
import { type DescribedRule, type Finding, note, ruleFor } from '../../engine/rule.ts';
import { idOf, idText } from '../../model/object-id.ts';
import { counted, listText } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { isolationOf, peerText, policyRules } from '../network/pod-isolation.ts';
import { blockedPort, endpointTrouble, podsOfService } from '../network/service-endpoints.ts';
import { targetPortOf, wrongTargetPort } from '../network/target-ports.ts';
import { reportedText } from '../relations/reported-text.ts';
import { selectedPods, selectedWorkloads } from '../relations/selected-pods.ts';

const ofWarnings = { notes: ['its last Event, if that is a warning'] };

export const networkAdvice: readonly DescribedRule[] = [
  ruleFor(Service, { notes: ['a single port that leads nowhere, or that only some peers may reach'] }, portNotes),
  ruleFor(
    Service,
    { notes: ['the traffic policy `Local`', 'a selector that matches several workloads', 'a stopped kube-proxy'] },
    trafficNotes,
  ),
  ruleFor(
    NetworkPolicy,
    { notes: ['a selector or peer that matches no pod', 'rules that allow or deny everything'] },
    policyNotes,
  ),
  ruleFor<Service>(Service, ofWarnings, lastWarning),
  ruleFor<Ingress>(Ingress, ofWarnings, lastWarning),
];

/** For single ports of a Service that works otherwise. */
function portNotes(service: Service, view: ClusterView): Finding[] {
  const pods = podsOfService(service, view);
  const [pod] = pods;
  if (!pod || endpointTrouble(service, view)) return [];
  return (service.spec.ports ?? []).flatMap((port) => {
    const trouble = wrongTargetPort(service, port, pods) ?? blockedPort(port, pods, view);
    if (trouble) return note(trouble.reason, trouble.text);
    const isolation = isolationOf(view, pod, 'Ingress', targetPortOf(port, pod));
    if (!isolation?.peers.length) return [];
    return note(
      'Isolated',
      `can be reached on port ${port.port} only by ${listText(isolation.peers.map(peerText))}, under ${isolation.policies}`,
    );
  });
}

function trafficNotes({ metadata, spec }: Service, view: ClusterView): Finding[] {
  const notes = (['externalTrafficPolicy', 'internalTrafficPolicy'] as const)
    .filter((field) => spec[field] === 'Local')
    .map((field) => note('LocalTraffic', `has the ${field} Local, so nodes without one of its pods drop that traffic`));
  const selected =
    Object.keys(spec.selector ?? {}).length > 0
      ? selectedWorkloads(view, metadata.namespace, labelSetMatcher(spec.selector)).filter((one) => !hasFinished(one))
      : [];
  if (selected.length > 1)
    notes.push(
      note('SeveralWorkloads', `spreads its traffic over ${listText(selected.map((one) => idText(idOf(one))))}`),
    );
  const proxies = view.observations.stoppedServices?.filter((name) => name.startsWith('kube-proxy')) ?? [];
  if (proxies.length > 0)
    notes.push(note('ProxyStopped', `is not kept up to date by the stopped ${listText(proxies)}`));
  return notes;
}

/** A Helm test often has its chart's labels, and stays after it has run. */
function hasFinished(workload: ApiObject): boolean {
  const { phase, completionTime } = Object((workload as Pod).status);
  return phase === 'Succeeded' || phase === 'Failed' || completionTime !== undefined;
}

function policyNotes(policy: NetworkPolicy, view: ClusterView): Finding[] {
  const { namespace = '' } = policy.metadata;
  if (!view.isListed(Pod, namespace)) return [];
  const selector = labelSelectorMatcher(policy.spec.podSelector ?? {});
  const { length } = selectedPods(view, namespace, selector);
  if (length === 0 && !selector.empty)
    return [note('NoPods', `has no effect: its podSelector ${selector} matches no pod`)];
  const pods = selector.empty ? 'all pods of its namespace' : counted(length, 'pod');
  const directions = (['Ingress', 'Egress'] as const).filter((direction) =>
    policy.spec.policyTypes?.includes(direction),
  );
  return directions.flatMap((direction) => {
    const rules = policyRules(policy, direction);
    const traffic = direction.toLowerCase();
    if (rules.length === 0) return note('DeniesAll', `denies ${pods} any ${traffic} that no other policy allows`);
    if (rules.some(({ peers, ports }) => peers.length === 0 && !ports?.length))
      return note('AllowsAll', `allows ${pods} any ${traffic}`);
    const unmatched = rules.flatMap(({ peers }) => peers).filter((peer) => matchesNothing(peer, namespace, view));
    return unmatched.map((peer) => note('NoPeers', `allows ${traffic} for ${peerText(peer)}, but there are none`));
  });
}

function matchesNothing(
  { ipBlock, namespaceSelector, podSelector = {} }: NetworkPolicyPeer,
  own: string,
  view: ClusterView,
): boolean {
  if (ipBlock || (namespaceSelector && !view.isListed(Namespace, ''))) return false;
  const selector = labelSelectorMatcher(namespaceSelector);
  const namespaces = namespaceSelector
    ? view.list(Namespace).flatMap(({ metadata }) => (selector.matches(metadata.labels) ? metadata.name : []))
    : [own];
  return namespaces.every(
    (name) => view.isListed(Pod, name) && selectedPods(view, name, labelSelectorMatcher(podSelector)).length === 0,
  );
}

function lastWarning(object: ApiObject, view: ClusterView): Finding | undefined {
  const [event] = view.events(object);
  return event?.isWarning ? note('Warning', reportedText('last got a warning', event)) : undefined;
}
