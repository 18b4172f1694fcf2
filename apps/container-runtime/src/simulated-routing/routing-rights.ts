import { type BusService, endsStreamsOf, repliesTo, subjectToken, userNameOf } from '@orrery/bus';
import type { ApiRights } from '@orrery/service';

/** Only the runtime of a simulated node has a user. That of a real node reads nothing of the cluster. */
export const simulatedRuntimeUser = 'system:simulated-runtime';

const service = 'container-runtime';

/** NATS has no wildcard for a part of a token, and naming each runtime to each other one grows with the square of their number. */
const namedPeersMax = 64;

const follows = [
  { group: '', resource: 'services' },
  { group: 'discovery.k8s.io', resource: 'endpointslices' },
  { group: '', resource: 'pods' },
  { group: '', resource: 'namespaces' },
  { group: 'networking.k8s.io', resource: 'networkpolicies' },
];

export const simulatedRuntimeApiRights: ApiRights = [
  ...follows.map(({ group, resource }) => ({ verbs: ['list', 'watch'], apiGroups: [group], resources: [resource] })),
  { verbs: ['get'], apiGroups: [''], resources: ['nodes'] },
];

/** What the runtime of a simulated node may do on the bus, in a cluster with these nodes. */
export function simulatedRuntimeOnBus(nodes: readonly string[]): Pick<BusService, 'user' | 'follows' | 'rights'> {
  const peers = nodes.length > namedPeersMax ? ['*'] : nodes.map((node) => subjectToken(userNameOf(service, node)));
  const replies = peers.flatMap((peer) => [repliesTo(peer), endsStreamsOf(peer)]);
  return {
    user: simulatedRuntimeUser,
    follows,
    rights: (subjects, node = '') => ({
      publish: [subjects.simulatedPodsOfAll(), ...replies],
      subscribe: [subjects.simulatedPods(node)],
    }),
  };
}
