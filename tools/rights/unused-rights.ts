import { type AnyService, services } from '@orrery/cluster';
import type { AskedRequest } from './asked-requests.ts';
import { resourceName } from './rights-page.ts';

/** Rights that a service of ours gives itself (`apiRights`) and has not used: `system:pod-network watch nodes`. */
export function unusedRights(asked: readonly AskedRequest[]): string[] {
  const used = new Set(asked.map((request) => rightOf(request.user, request.verb, resourceName(request))));
  return writtenRights().filter((right) => !used.has(right));
}

function writtenRights(): string[] {
  return Object.values<AnyService>(services).flatMap(({ name, user = '', apiRights = [] }) => {
    // The metrics server runs only beside real nodes, and its right at kubelets shows in no audit log.
    if (apiRights === 'everything' || name === 'metrics-server') return [];
    return apiRights.flatMap(({ verbs, apiGroups, resources }) =>
      verbs.flatMap((verb) =>
        apiGroups.flatMap((group) =>
          resources.map((resource) => rightOf(user, verb, resourceName({ group, resource }))),
        ),
      ),
    );
  });
}

function rightOf(user: string, verb: string, resource: string): string {
  return `${user} ${verb} ${resource}`;
}
