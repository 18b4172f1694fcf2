import {
  type ApiObject,
  labelSelectorMatcher,
  parseApiVersion,
  type ResourceInfo,
  type ResourceTable,
  SelectorError,
  storedRowOf,
} from '@orrery/api';
import { runTask } from '@orrery/runtime';
import type { ObjectCache } from '../../cache/object-cache.ts';
import type { ObjectVersions } from '../../custom-resources/object-versions.ts';
import type { ObjectLookup } from '../../registry/object-lookup.ts';
import type { ParamKind, ParamRef } from './policy-spec.ts';

/** A policy or a binding cannot be used as it is; the failure policy decides. The message is upstream's. */
export class PolicyConfigurationError extends Error {
  override readonly name = 'PolicyConfigurationError';
}

/** Finds the parameters that bindings refer to. */
export class PolicyParams {
  constructor(
    private readonly table: Pick<ResourceTable, 'byKind' | 'find'>,
    private readonly lookup: ObjectLookup,
    private readonly cache: ObjectCache,
    private readonly versions: Pick<ObjectVersions, 'convert'>,
  ) {}

  /** Why a policy with this `paramKind` cannot be used, with any binding. */
  kindProblem(paramKind: ParamKind | undefined): string | undefined {
    if (paramKind === undefined || this.rowOf(paramKind) !== undefined) return undefined;
    const { group, version } = parseApiVersion(paramKind.apiVersion ?? '') ?? {};
    return `failed to configure policy: failed to find resource referenced by paramKind: '${group}/${version}, Kind=${paramKind.kind}'`;
  }

  /**
   * One entry for each time that the policy is to be evaluated, in the version of `paramKind`; `undefined`: without parameters. Throws
   * `PolicyConfigurationError`.
   */
  async collect(
    paramKind: ParamKind | undefined,
    paramRef: ParamRef | undefined,
    namespace: string,
  ): Promise<(ApiObject | undefined)[]> {
    if (paramKind === undefined || paramRef === undefined) return [undefined];
    const { apiVersion = '', kind = '' } = paramKind;
    const row = this.rowOf(paramKind);
    if (row === undefined) {
      throw new PolicyConfigurationError(`paramKind kind \`${apiVersion}, Kind=${kind}\` not known`);
    }
    const found = await this.find(row, paramRef, paramsNamespace(row, paramRef, namespace));
    if (found.length === 0 && paramRef.parameterNotFoundAction === 'Deny') {
      throw new PolicyConfigurationError('no params found for policy binding with `Deny` parameterNotFoundAction');
    }
    return found;
  }

  private rowOf({ apiVersion = '', kind = '' }: ParamKind): ResourceInfo | undefined {
    const parsed = parseApiVersion(apiVersion);
    return parsed && this.table.byKind(parsed.group, parsed.version, kind);
  }

  private async find(row: ResourceInfo, { name = '', selector }: ParamRef, namespace: string): Promise<ApiObject[]> {
    const stored = storedRowOf(this.table, row);
    const served = (object: ApiObject) => this.versions.convert(object, stored, row);
    if (name !== '') {
      if (selector !== undefined) {
        throw new PolicyConfigurationError('paramRef.name and paramRef.selector are mutually exclusive');
      }
      const found = await runTask(this.lookup.find(stored, namespace, name));
      return found === undefined ? [] : [await served(found.object)];
    }
    if (selector === undefined) throw new PolicyConfigurationError('one of name or selector must be provided');
    const matcher = matcherOf(selector);
    const chosen = this.cache.list(stored, namespace).filter(({ metadata }) => matcher.matches(metadata.labels));
    return Promise.all(chosen.map(served));
  }
}

function paramsNamespace(row: ResourceInfo, { namespace: wanted = '' }: ParamRef, namespace: string): string {
  if (!row.namespaced) {
    if (wanted === '') return '';
    throw new PolicyConfigurationError('paramRef.namespace must not be provided for a cluster-scoped `paramKind`');
  }
  if (wanted !== '') return wanted;
  if (namespace !== '') return namespace;
  throw new PolicyConfigurationError(
    'cannot use namespaced paramRef in policy binding that matches cluster-scoped resources',
  );
}

function matcherOf(selector: NonNullable<ParamRef['selector']>) {
  try {
    return labelSelectorMatcher(selector);
  } catch (error) {
    if (error instanceof SelectorError) throw new PolicyConfigurationError(error.message, { cause: error });
    throw error;
  }
}
