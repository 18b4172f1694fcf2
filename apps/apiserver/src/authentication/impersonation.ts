import { type ApiError, forbidden, type KubernetesRelease } from '@orrery/api';
import type { Authorizer } from '../authorization/authorizer.ts';
import type { ApiRequest } from '../http/api-request.ts';
import type { RequestInfo } from '../request-info/request-info.ts';
import { constraintsOf } from './constrained-impersonation.ts';
import { checksOf, impersonated, type Wanted, wantedOf } from './impersonated-user.ts';
import type { UserInfo } from './user-info.ts';

/** `Impersonate-*` headers: acts as somebody else, if the user may impersonate every part of that identity. */
export class Impersonation {
  constructor(
    private readonly authorizer: Authorizer,
    private readonly release: KubernetesRelease,
  ) {}

  /** The user that the request is made as; `undefined` where it does not ask for another. Throws `Forbidden`. */
  apply(user: UserInfo, request: ApiRequest, action: RequestInfo): Promise<UserInfo> | undefined {
    const wanted = wantedOf(request);
    return wanted && this.become(user, wanted, action);
  }

  private async become(user: UserInfo, wanted: Wanted, action: RequestInfo): Promise<UserInfo> {
    const constraints = this.release.has('ConstrainedImpersonation') ? constraintsOf(user, wanted) : [];
    const ways = constraints.map(({ mode, checks, groups = wanted.groups }) => ({
      checks: [{ ...action, verb: `impersonate-on:${mode}:${action.verb}` }, ...checks],
      groups,
    }));
    const unconstrained = { checks: checksOf(wanted), groups: wanted.groups };
    let first: ApiError | undefined;
    for (const { checks, groups } of [...ways, unconstrained]) {
      const refusal = await this.refusal(user, checks);
      if (refusal === undefined) return impersonated({ ...wanted, groups });
      first ??= refusal;
    }
    throw first;
  }

  private async refusal(user: UserInfo, checks: readonly RequestInfo[]): Promise<ApiError | undefined> {
    for (const check of checks) {
      const reason = await this.authorizer.refusal(user, check);
      if (reason === undefined) continue;
      if (check.kind !== 'resource') return forbidden({ group: '', resource: '' }, '', reason);
      const { group, resource, subresource, name } = check;
      return forbidden({ group, resource: subresource === '' ? resource : `${resource}/${subresource}` }, name, reason);
    }
    return undefined;
  }
}
