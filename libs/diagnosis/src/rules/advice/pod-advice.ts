import {
  type ApiObject,
  ConfigMap,
  type Container,
  configMapNamesOf,
  type NetworkPolicyPeer,
  Pod,
  Secret,
  Service,
  secretNamesOf,
} from '@orrery/api/objects';
import { stoppedService } from '../../engine/causes.ts';
import { type DescribedRule, type Finding, note, ruleFor } from '../../engine/rule.ts';
import { idOf, idText } from '../../model/object-id.ts';
import { listText } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { isolationOf, peerText } from '../network/pod-isolation.ts';
import { endpointTrouble } from '../network/service-endpoints.ts';
import { podTemplateOf, workloadKinds } from '../relations/selected-pods.ts';
import { peerDiscoveryNotes, serviceNameNotes } from './service-names.ts';

type PodSpec = Pod['spec'];

const dnsPort = { protocol: 'UDP', port: 53, names: ['dns'] };

const ofTemplates = {
  objects: 'any pod or workload',
  notes: [
    'no access to cluster DNS',
    'a host in `env` or `command` without a working Service',
    'peers that need `publishNotReadyAddresses`',
    'isolation by NetworkPolicies',
    'duplicate variables',
    'privileged containers',
  ],
};

export const podAdvice: readonly DescribedRule[] = [
  ...[Pod, ...workloadKinds].map((kind) =>
    ruleFor(kind, ofTemplates, (object, view) => {
      const { spec } = podTemplateOf(object);
      if (!spec || object.metadata.annotations?.['kubernetes.io/config.mirror']) return undefined;
      const dns = dnsObstacle(object, spec, view);
      return [
        ...(dns ? [note('NoClusterDns', `cannot resolve the names of Services: ${dns}`)] : []),
        ...peerDiscoveryNotes(object, spec, view),
        ...serviceNameNotes(object, spec, view),
        ...isolationNotes(object, view),
        ...spec.containers.flatMap(containerNotes),
      ];
    }),
  ),
  ruleFor(Pod, { notes: ['variables or `subPath` mounts whose source changed after the start'] }, staleEnvironment),
];

function dnsObstacle(
  object: ApiObject,
  { dnsPolicy = 'ClusterFirst', hostNetwork }: PodSpec,
  view: ClusterView,
): string | undefined {
  if (dnsPolicy === 'None') return undefined;
  if (dnsPolicy === 'Default') return "its dnsPolicy Default uses the node's resolver";
  if (hostNetwork && dnsPolicy === 'ClusterFirst') return 'hostNetwork needs the dnsPolicy ClusterFirstWithHostNet';
  const isolation = isolationOf(view, object, 'Egress', dnsPort);
  const mayBeDns = ({ ipBlock, namespaceSelector }: NetworkPolicyPeer) =>
    ipBlock || namespaceSelector || object.metadata.namespace === 'kube-system';
  if (isolation && !isolation.peers.some(mayBeDns))
    return `no egress rule of ${isolation.policies} allows UDP port 53 of cluster DNS`;
  if (stoppedService(view, 'dns')) return 'cluster DNS is stopped';
  const service = view.get(Service, 'kube-system', 'kube-dns');
  const trouble = service && endpointTrouble(service, view);
  return trouble && trouble.health !== 'unknown' ? `Service kube-system/kube-dns ${trouble.text}` : undefined;
}

function isolationNotes(object: ApiObject, view: ClusterView): Finding[] {
  return (['Ingress', 'Egress'] as const).flatMap((direction) => {
    const isolation = isolationOf(view, object, direction);
    if (!isolation) return [];
    const peers = isolation.peers.length > 0 ? `only ${listText(isolation.peers.map(peerText))}` : 'no pod';
    return note(
      'Isolated',
      `${direction === 'Ingress' ? 'can be reached by' : 'can reach'} ${peers}, under ${isolation.policies}`,
    );
  });
}

function containerNotes({ name, env = [], securityContext }: Container): Finding[] {
  const lastValues = new Map(env.map((variable) => [variable.name, variable]));
  const repeated = new Set(
    env.filter((variable) => lastValues.get(variable.name) !== variable).map((variable) => variable.name),
  );
  const notes = [...repeated].map((variable) =>
    note('DuplicateVariable', `sets ${variable} more than once in container ${name}; the last value applies`),
  );
  return securityContext?.privileged ? [...notes, note('Privileged', `runs container ${name} privileged`)] : notes;
}

/** Variables and `subPath` mounts are read once, when the container starts. */
function staleEnvironment({ metadata, spec, status }: Pod, view: ClusterView): Finding[] {
  return spec.containers.flatMap((container) => {
    const startedAt = status?.containerStatuses?.find(({ name }) => name === container.name)?.state?.running?.startedAt;
    if (!startedAt) return [];
    const volumes = (spec.volumes ?? []).filter(({ name }) =>
      container.volumeMounts?.some((mount) => mount.name === name && mount.subPath),
    );
    const readOnce = { containers: [container], volumes };
    const sources = new Set<ApiObject | undefined>([
      ...configMapNamesOf(readOnce).map((name) => view.get(ConfigMap, metadata.namespace, name)),
      ...secretNamesOf(readOnce).map((name) => view.get(Secret, metadata.namespace, name)),
    ]);
    return [...sources].flatMap((source) => {
      if (
        view.isImported ||
        !source?.metadata.managedFields?.some(
          ({ time = '', fieldsV1 }) => time > startedAt && 'f:data' in Object(fieldsV1),
        )
      )
        return [];
      return note(
        'StaleConfiguration',
        `started container ${container.name} before ${idText(idOf(source))} last changed; variables and subPath mounts need a restart`,
      );
    });
  });
}
