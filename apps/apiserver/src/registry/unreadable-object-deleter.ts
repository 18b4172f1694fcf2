import {
  ApiError,
  booleanParameter,
  conflict,
  forbidden,
  invalid,
  invalidValue,
  isRecord,
  type KubernetesRelease,
  notFound,
  storageKey,
} from '@orrery/api';
import type { Authorizer } from '../authorization/authorizer.ts';
import { UntransformableObjectError } from '../encryption/object-vault.ts';
import type { ApiRequest } from '../http/api-request.ts';
import { decodeBody } from '../negotiation/request-body.ts';
import { requestInfoOf } from '../request-info/request-info.ts';
import { causedWrite } from '../storage/caused-write.ts';
import type { KeyValueStore } from '../storage/key-value-store.ts';
import type { DeletionOptions } from './deletion.ts';
import { type ResourceContext, writeOptionsOf } from './resource-context.ts';

const option = 'ignoreStoreReadErrorWithClusterBreakingPotential';
const verb = 'unsafe-delete-ignore-read-errors';
const excludedOptions = ['propagationPolicy', 'orphanDependents', 'gracePeriodSeconds', 'preconditions'] as const;

/** Is it a request for `UnreadableObjectDeleter`? Without the gate, the option is ignored. */
export function isUnsafeDeletion(request: ApiRequest, release: KubernetesRelease): boolean {
  if (request.method !== 'DELETE' || !release.has('AllowUnsafeMalformedObjectDeletion')) return false;
  const target = requestInfoOf(request);
  if (target.kind !== 'resource' || target.subresource !== '') return false;
  if (request.body.length === 0) return booleanParameter(request.query, option) === true;
  try {
    const { value } = decodeBody(request.body, request.header('content-type'), 'DeleteOptions');
    return isRecord(value) && value[option] === true;
  } catch (error) {
    // An ordinary deletion reports it.
    if (error instanceof ApiError) return false;
    throw error;
  }
}

/** Removes an object that cannot be decrypted, without admission, finalizers or the watch cache, which such an object keeps from filling. */
export class UnreadableObjectDeleter {
  constructor(
    private readonly store: KeyValueStore,
    /** The same, below encryption at rest. */
    private readonly rawStore: KeyValueStore,
    private readonly authorizer: Authorizer,
  ) {}

  async delete(context: ResourceContext, options: DeletionOptions): Promise<void> {
    const { info, stored, target, user, notes } = context;
    checkOptions(context, options);
    notes.annotate('apiserver.k8s.io/unsafe-delete-ignore-read-error', '');
    const { verdict, reason } = await this.authorizer.decide(user, { ...target, verb });
    if (verdict !== 'allow') throw forbidden(info, target.name, `not permitted to do "${verb}", reason: ${reason}`);
    const key = storageKey(stored, target.namespace, target.name);
    // The revision first: the deletion then fails if anybody writes after the check.
    const revision = (await this.rawStore.get(key)).stored?.modRevision;
    if (revision === undefined) throw notFound(info, target.name);
    if (await this.isReadable(key)) {
      throw conflict(info, target.name, 'unsafe deletion is not allowed because the object is decodable from storage');
    }
    const write = writeOptionsOf(context);
    if (write.dryRun) return;
    const { succeeded } = await causedWrite('delete', key, write, (beside) =>
      this.store.delete(key, revision, beside, write.fence),
    );
    if (!succeeded) throw conflict(info, target.name);
  }

  private async isReadable(key: string): Promise<boolean> {
    try {
      await this.store.get(key);
      return true;
    } catch (error) {
      if (error instanceof UntransformableObjectError) return false;
      throw error;
    }
  }
}

function checkOptions({ target }: ResourceContext, options: DeletionOptions): void {
  const details = excludedOptions
    .filter((name) => (options[name] ?? null) !== null)
    .map((name) => `cannot be set together with .${name}`);
  if (target.verb !== 'delete')
    details.push('is not allowed with DELETECOLLECTION, try again after removing the option');
  const findings = details.map((detail) => invalidValue(option, true, detail));
  if (findings.length > 0) throw invalid({ group: 'meta.k8s.io', kind: 'DeleteOptions' }, '', findings);
}
