import type {
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
  ResourceTable,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
} from '@orrery/api';
import type { Host } from '@orrery/runtime';
import type { Authorizer } from '../../authorization/authorizer.ts';
import type { ObjectCache } from '../../cache/object-cache.ts';
import type { ObjectVersions } from '../../custom-resources/object-versions.ts';
import type { AdmissionMetrics } from '../../metrics/admission-metrics.ts';
import type { ObjectLookup } from '../../registry/object-lookup.ts';
import type { AdmissionPlugin } from '../admission.ts';
import type { ConfigurationSource } from '../matching/configuration-source.ts';
import type { RequestMatcher } from '../matching/request-matcher.ts';
import { MutatingPolicy } from './mutating-policy.ts';
import { MutatingPolicyAdmission } from './mutating-policy-admission.ts';
import { PolicyParams } from './policy-params.ts';
import { PolicySource } from './policy-source.ts';
import { ValidatingPolicy } from './validating-policy.ts';
import { ValidatingPolicyAdmission } from './validating-policy-admission.ts';

/** What policies are found, matched and evaluated with. */
export interface PolicyDependencies {
  /** Where the kinds of parameters are found. */
  readonly table: Pick<ResourceTable, 'byKind' | 'find'>;
  readonly matcher: RequestMatcher;
  readonly lookup: ObjectLookup;
  readonly source: ConfigurationSource;
  readonly cache: ObjectCache;
  readonly authorizer: Authorizer;
  readonly versions: ObjectVersions;
  readonly metrics: AdmissionMetrics;
  readonly host: Pick<Host, 'clock'>;
}

/** `MutatingAdmissionPolicy` and `ValidatingAdmissionPolicy`. */
export function policyPlugins(parts: PolicyDependencies): AdmissionPlugin[] {
  const { table, matcher, lookup, source, cache, versions, metrics, host } = parts;
  const params = new PolicyParams(table, lookup, cache, versions);
  const mutating = new PolicySource<MutatingPolicy, MutatingAdmissionPolicyBinding>(
    source,
    'mutatingadmissionpolicies',
    'mutatingadmissionpolicybindings',
    (object) => new MutatingPolicy(object as MutatingAdmissionPolicy),
  );
  const validating = new PolicySource<ValidatingPolicy, ValidatingAdmissionPolicyBinding>(
    source,
    'validatingadmissionpolicies',
    'validatingadmissionpolicybindings',
    (object) => new ValidatingPolicy(object as ValidatingAdmissionPolicy),
  );
  return [
    new MutatingPolicyAdmission(mutating, matcher, params, parts),
    new ValidatingPolicyAdmission(validating, matcher, params, parts, metrics, host.clock),
  ];
}
