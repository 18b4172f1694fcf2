import {
  type ApiObject,
  deepEqual,
  forbiddenField,
  invalid,
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
  parseApiVersion,
  type ResourceTable,
  storedRowOf,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
} from '@orrery/api';
import { runTask } from '@orrery/runtime';
import type { UserInfo } from '../../authentication/user-info.ts';
import type { Authorizer } from '../../authorization/authorizer.ts';
import type { ObjectLookup } from '../../registry/object-lookup.ts';
import { resourceAttributes } from '../../request-info/resource-attributes.ts';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import type { ParamKind, ParamRef } from './policy-spec.ts';

interface ParamUse {
  readonly paramKind?: ParamKind;
  readonly paramRef?: ParamRef;
  readonly policyName?: string;
}

/** A policy can quote its params, so the author of a policy or binding must be allowed to read them. It cannot be disabled. */
export class ParamGuard implements AdmissionPlugin {
  readonly name = 'ParamGuard';
  readonly about: AdmissionPlugin['about'] = [
    ValidatingAdmissionPolicy,
    ValidatingAdmissionPolicyBinding,
    MutatingAdmissionPolicy,
    MutatingAdmissionPolicyBinding,
  ];

  constructor(
    private readonly lookup: ObjectLookup,
    private readonly table: Pick<ResourceTable, 'byKind' | 'find'>,
    private readonly authorizer: Pick<Authorizer, 'decide'>,
  ) {}

  async validate(attributes: AdmissionAttributes): Promise<void> {
    const { info, object, old, user } = attributes;
    const use = paramUseOf(object);
    if (object === undefined || user.groups.includes('system:masters') || deepEqual(use, paramUseOf(old))) return;
    const problem = use.paramKind
      ? await this.kindProblem(user, use.paramKind)
      : await this.refProblem(attributes, use);
    if (problem === undefined) return;
    throw invalid(info, object.metadata.name, [
      forbiddenField(use.paramKind ? 'spec.paramKind' : 'spec.paramRef', problem),
    ]);
  }

  private async kindProblem(user: UserInfo, paramKind: ParamKind): Promise<string | undefined> {
    if (await this.allows(user, { verb: 'get', name: '*', namespace: '*', ...this.resourceOf(paramKind) }))
      return undefined;
    return `user ${userText(user)} must have "get" permission on all objects of the referenced paramKind (kind=${paramKind.kind}, apiVersion=${paramKind.apiVersion})`;
  }

  private async refProblem(
    attributes: AdmissionAttributes,
    { paramRef, policyName = '' }: ParamUse,
  ): Promise<string | undefined> {
    if (paramRef === undefined) return undefined;
    const { name = '', namespace = '' } = paramRef;
    const { group, version, kind } = attributes.requested;
    const policies = this.table.byKind(group, version, kind.replace(/Binding$/, ''));
    const policy =
      policies && (await runTask(this.lookup.find(storedRowOf(this.table, policies), '', policyName)))?.object;
    const { paramKind } = paramUseOf(policy);
    const asked = { verb: name === '' ? 'list' : 'get', name, namespace, ...this.resourceOf(paramKind) };
    if (await this.allows(attributes.user, asked)) return undefined;
    const lacks = `user ${userText(attributes.user)} does not have "${asked.verb}" permission`;
    const forAll = `to determine minimum required permissions and ${lacks} for all groups, versions and resources`;
    if (policy === undefined) return `unable to get policy ${policyName} ${forAll}`;
    if (paramKind && asked.resource === '*')
      return `unable to resolve paramKind &{${paramKind.apiVersion} ${paramKind.kind}} ${forAll}`;
    // For a mutating policy upstream swaps the user and the verb.
    const swapped = `user ${asked.verb} does not have "${userText(attributes.user)}" permission`;
    return `${kind.startsWith('Mutating') ? swapped : lacks} on the object referenced by paramRef`;
  }

  /** Wildcards for what is not known yet. */
  private resourceOf({ apiVersion = '*/*', kind = '' }: ParamKind = {}) {
    const { group = '*', version = '*' } = parseApiVersion(apiVersion) ?? {};
    return { group, version, resource: this.table.byKind(group, version, kind)?.resource ?? '*' };
  }

  private async allows(user: UserInfo, asked: Parameters<typeof resourceAttributes>[0]): Promise<boolean> {
    return (await this.authorizer.decide(user, resourceAttributes(asked))).verdict === 'allow';
  }
}

function paramUseOf(object: ApiObject | undefined): ParamUse {
  const { paramKind, paramRef, policyName } = (object as { spec?: ParamUse } | undefined)?.spec ?? {};
  return { paramKind, paramRef, policyName };
}

/** As Go prints it. */
function userText({ name, uid = '', groups, extra = {} }: UserInfo): string {
  const extras = Object.entries(extra).map(([key, values]) => `${key}:[${values.join(' ')}]`);
  return `&{${name} ${uid} [${groups.join(' ')}] map[${extras.sort().join(' ')}]}`;
}
