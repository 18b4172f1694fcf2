import type { Script, Suite } from '../../run/suite.ts';
import { collections, deletions, namespaces } from './deletions.ts';
import { kindScripts } from './kinds.ts';
import { otherVersion } from './other-version.ts';
import { mediaTypes, routes } from './protocol.ts';
import { lists, selectors, watches } from './reads.ts';
import { type Kind, Subject } from './subject.ts';
import { bindings, connections, evictions, scales, tokens } from './subresources.ts';
import { addresses, writes } from './writes.ts';

/** One round, how many there are for each kind at scale 1, and the kinds. Round 0 has the hand-picked cases. */
type Topic = readonly [(subject: Subject, round: number) => Promise<void>, number, readonly Kind[]];

const topics: Readonly<Record<string, Topic>> = {
  writes: [writes, 80, ['ConfigMap', 'Deployment', 'Service', 'Widget']],
  addresses: [addresses, 40, ['Secret', 'Deployment', 'Lease', 'Role', 'Widget', 'ClusterWidget']],
  deletions: [deletions, 36, ['ConfigMap', 'Pod', 'Job', 'Deployment', 'Service', 'Widget']],
  collections: [collections, 25, ['Secret', 'Pod', 'ReplicationController', 'ClusterWidget']],
  namespaces: [namespaces, 24, ['ConfigMap']],
  lists: [lists, 140, ['ConfigMap', 'Widget']],
  selectors: [selectors, 90, ['Pod', 'Lease', 'Widget']],
  watches: [watches, 30, ['ConfigMap', 'Pod', 'Widget']],
  'media-types': [mediaTypes, 55, ['ConfigMap', 'Deployment', 'Widget']],
  routes: [routes, 75, ['Pod', 'Deployment', 'Widget', 'ClusterWidget']],
  scales: [scales, 14, ['Deployment', 'StatefulSet', 'ReplicaSet', 'ReplicationController', 'Widget']],
  evictions: [evictions, 70, ['Pod']],
  bindings: [bindings, 50, ['Pod']],
  tokens: [tokens, 80, ['Pod']],
  connections: [connections, 120, ['Pod']],
};

function topicScripts(scale: number): Script[] {
  return Object.entries(topics).flatMap(([topic, [runRound, rounds, kinds]]) =>
    kinds.map(
      (kind): Script => ({
        name: `${topic}/${kind}`,
        async run(session) {
          const subject = await Subject.of(session, kind);
          for (let round = 0; round < rounds * scale; round++) await runRound(subject, round);
        },
      }),
    ),
  );
}

export const options: Suite = {
  name: 'options',
  // As on upstream, whose etcd is too old for it.
  apiServerSettings: { featureGates: { WatchList: false } },
  scripts: (scale) => [otherVersion, ...topicScripts(scale), ...kindScripts()],
};
