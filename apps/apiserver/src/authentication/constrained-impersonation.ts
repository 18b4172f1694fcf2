import { dnsSubdomainErrors, validateDomainPrefixedPath } from '@orrery/api';
import type { ResourceRequest } from '../request-info/request-info.ts';
import { resourceAttributes } from '../request-info/resource-attributes.ts';
import { authenticationGroup, checksOf, serviceAccountOf, type Wanted } from './impersonated-user.ts';
import type { UserInfo } from './user-info.ts';

/** A way to impersonate that needs `impersonate:MODE` on the identity, and `impersonate-on:MODE:VERB` on what the request does. */
export interface Constraint {
  readonly mode: string;
  readonly checks: readonly ResourceRequest[];
  /** In place of those that were asked for. */
  readonly groups?: readonly string[];
}

/** Those that apply, in upstream's order. */
export function constraintsOf(requester: UserInfo, wanted: Wanted): Constraint[] {
  const { user, groups, uid, extra } = wanted;
  const node = nodeOf(user);
  const plain = (mode: string) => [
    {
      mode,
      checks: checksOf(wanted).map((check) => ({ ...check, group: authenticationGroup, verb: `impersonate:${mode}` })),
    },
  ];
  if (node === undefined && !serviceAccountOf(user)) return isConstrainable(wanted) ? plain('user-info') : [];
  if (groups.length > 0 || uid !== '' || extra.size > 0) return [];
  if (node === undefined) return plain('serviceaccount');
  const asNode = (mode: string, name: string) => ({
    mode,
    checks: [resourceAttributes({ verb: `impersonate:${mode}`, group: authenticationGroup, resource: 'nodes', name })],
    groups: ['system:nodes'],
  });
  const runsThere =
    serviceAccountOf(requester.name) && requester.extra?.['authentication.kubernetes.io/node-name']?.join() === node;
  return [...(runsThere ? [asNode('associated-node', '*')] : []), asNode('arbitrary-node', node)];
}

function nodeOf(user: string): string | undefined {
  const [, name] = /^system:node:(.+)$/.exec(user) ?? [];
  return name !== undefined && dnsSubdomainErrors(name).length === 0 ? name : undefined;
}

/** `system:masters` passes every authorizer, so no constraint may lead there. */
function isConstrainable({ groups, extra }: Wanted): boolean {
  const isValid = ([key, values]: [string, readonly string[]]) =>
    key === key.toLowerCase() && validateDomainPrefixedPath(key, '').length === 0 && !values.includes('');
  return !groups.includes('') && !groups.includes('system:masters') && [...extra].every(isValid);
}
