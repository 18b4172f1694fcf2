import type { ApiRights, ApiRule } from '@orrery/service';
import type { UserInfo } from '../authentication/user-info.ts';
import type { RequestInfo } from '../request-info/request-info.ts';
import type { AuthorizationMode, Decision } from './authorization-mode.ts';
import { isListed } from './rbac/policy-rule.ts';

const allowed: Decision = { verdict: 'allow', reason: '' };
const noOpinion: Decision = { verdict: 'noOpinion', reason: '' };

/** Lets services that upstream does not have, and so no default role, do what their descriptions say. */
export class ComponentAuthorization implements AuthorizationMode {
  readonly name = 'Component';
  private rights: ReadonlyMap<string, ApiRights> = new Map();

  constructor(rights: Readonly<Record<string, ApiRights>> = {}) {
    this.replace(rights);
  }

  replace(rights: Readonly<Record<string, ApiRights>>): void {
    this.rights = new Map(Object.entries(rights));
  }

  decide(user: UserInfo, request: RequestInfo): Decision {
    const rights = this.rights.get(user.name);
    if (rights === 'everything') return allowed;
    return rights?.some((rule) => allows(rule, request)) ? allowed : noOpinion;
  }
}

function allows({ verbs, apiGroups, resources, namespace }: ApiRule, request: RequestInfo): boolean {
  if (request.kind !== 'resource') return false;
  if (namespace !== undefined && namespace !== request.namespace) return false;
  const resource = request.subresource === '' ? request.resource : `${request.resource}/${request.subresource}`;
  return isListed(verbs, request.verb) && isListed(apiGroups, request.group) && isListed(resources, resource);
}
