import {
  type ApiObject,
  apiVersionOf,
  applyDefaults,
  copyJson,
  isAlreadyExists,
  isNotFound,
  type ResourceInfo,
} from '@orrery/api';
import { runTask } from '@orrery/runtime';
import { apiServerUser } from '../authentication/user-info.ts';
import { ownCause } from '../storage/stored-cause.ts';
import type { BuiltInCreator } from './built-in-creator.ts';
import type { FieldTracker } from './field-tracker.ts';
import type { ObjectCreator } from './object-creator.ts';
import type { ObjectDeleter } from './object-deleter.ts';
import type { ObjectLookup } from './object-lookup.ts';
import type { Desired, ObjectUpdater } from './object-updater.ts';
import { RequestNotes } from './request-notes.ts';
import type { ResourceContext } from './resource-context.ts';

/** An object as the server makes it itself: kind and version follow from the resource. */
export type SystemObject = Readonly<Record<string, unknown>> & {
  readonly metadata: { readonly name: string; readonly namespace?: string };
};

/** Writes objects on the server's own account, through the same admission and validation as everybody's. */
export class SystemWriter {
  constructor(
    private readonly lookup: ObjectLookup,
    private readonly creator: ObjectCreator,
    private readonly builtIns: BuiltInCreator,
    private readonly updater: ObjectUpdater,
    private readonly deleter: ObjectDeleter,
    private readonly fields: FieldTracker,
  ) {}

  /** Makes the object unless one of that name exists. True where it was made. */
  ensure(info: ResourceInfo, object: SystemObject): Promise<boolean> {
    return this.ensureWith(this.creator, info, object);
  }

  /** `ensure` for a constant of the source: see `BuiltInCreator`. */
  ensureBuiltIn(info: ResourceInfo, object: SystemObject): Promise<boolean> {
    return this.ensureWith(this.builtIns, info, object);
  }

  private async ensureWith(
    creator: Pick<ObjectCreator, 'create'>,
    info: ResourceInfo,
    object: SystemObject,
  ): Promise<boolean> {
    const { name, namespace = '' } = object.metadata;
    if (this.lookup.cached(info, namespace, name) !== undefined) return false;
    const full = copyJson({
      kind: info.kind,
      apiVersion: apiVersionOf(info),
      ...object,
    }) as unknown as ApiObject;
    applyDefaults(info, full);
    try {
      await runTask(creator.create(systemContext(info, namespace, '', 'create'), full));
      return true;
    } catch (error) {
      if (isAlreadyExists(error)) return false;
      throw error;
    }
  }

  /** `subresource` is `''` for the object itself, or `status`. */
  async modify(
    info: ResourceInfo,
    namespace: string,
    name: string,
    subresource: string,
    desired: Desired,
  ): Promise<void> {
    const context = systemContext(info, namespace, name, 'update');
    const cause = ownCause('update', subresource, this.lookup.cached(info, namespace, name)?.revision);
    await runTask(this.updater.modify({ ...context, cause, target: { ...context.target, subresource } }, desired));
  }

  /** `modify` for periodic checks: where `repaired` returns the cached object itself, no update reaches users' webhooks. */
  async repair(
    info: ResourceInfo,
    namespace: string,
    name: string,
    subresource: string,
    repaired: (current: ApiObject) => ApiObject,
  ): Promise<void> {
    const cached = this.lookup.cached(info, namespace, name)?.object;
    if (cached === undefined || repaired(cached) !== cached)
      await this.modify(info, namespace, name, subresource, ({ object }) => repaired(object));
  }

  /** A forced server-side apply to the status of a cluster-scoped object. */
  async applyStatus(info: ResourceInfo, name: string, status: object, manager: string): Promise<void> {
    const base = systemContext(info, '', name, 'patch');
    const cause = ownCause('patch', 'status', this.lookup.cached(info, '', name)?.revision);
    const context = { ...base, cause, target: { ...base.target, subresource: 'status' } };
    const config = {
      kind: info.kind,
      apiVersion: apiVersionOf(info),
      metadata: { name },
      status,
    } as unknown as ApiObject;
    await runTask(
      this.updater.apply(context, async (current) =>
        copyJson(await this.fields.apply(context, current?.object, config, { manager, force: true })),
      ),
    );
  }

  /** Does nothing where there is no such object. */
  async delete(info: ResourceInfo, namespace: string, name: string): Promise<void> {
    await this.deleter.delete(systemContext(info, namespace, name, 'delete'), {}).catch((error: unknown) => {
      if (!isNotFound(error)) throw error;
    });
  }
}

const never = new AbortController().signal;

function systemContext(info: ResourceInfo, namespace: string, name: string, verb: string): ResourceContext {
  const { group, version, resource } = info;
  return {
    info,
    stored: info,
    user: apiServerUser,
    notes: new RequestNotes(),
    cause: ownCause(verb),
    target: { kind: 'resource', verb, group, version, resource, subresource: '', namespace, name, rest: [], path: '' },
    request: {
      method: '',
      path: '',
      query: new URLSearchParams(),
      header: () => undefined,
      body: new Uint8Array(0),
      credentials: {},
      signal: never,
    },
  };
}
