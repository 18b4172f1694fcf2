import {
  type ApiObject,
  badRequest,
  booleanParameter,
  convertVersion,
  copyJson,
  methodNotAllowed,
  type ResourceInfo,
  releaseOf,
  type Status,
} from '@orrery/api';
import { awaited, type Clock, runTask, type Task, type Work } from '@orrery/runtime';
import { type ApiResponse, jsonResponse } from '../http/api-response.ts';
import { negotiate, negotiateCustom } from '../negotiation/accept.ts';
import { includeObjectOf, type Representation, representationOf } from '../negotiation/representation.ts';
import type { WatchHandler } from '../watch/watch-handler.ts';
import { ApplyRequest } from './apply-request.ts';
import { deletionOptionsOf } from './deletion-options.ts';
import type { FieldTracker } from './field-tracker.ts';
import type { ObjectCreator } from './object-creator.ts';
import type { ObjectDecoder } from './object-decoder.ts';
import type { ObjectDeleter } from './object-deleter.ts';
import { adoptName, checkNoUid } from './object-metadata.ts';
import type { ObjectReader } from './object-reader.ts';
import type { ChangeResult } from './object-store.ts';
import type { ObjectUpdater } from './object-updater.ts';
import { dedupOwnerReferences } from './owner-references.ts';
import { applyPatch, type PatchRequest, patchFormOf, readPatch } from './patch-request.ts';
import type { ResourceContext } from './resource-context.ts';
import { overlayOf } from './subresource-overlay.ts';
import { successStatus } from './success-status.ts';
import { isUnsafeDeletion, type UnreadableObjectDeleter } from './unreadable-object-deleter.ts';
import { checkWriteOptions } from './write-options.ts';

/** Kinds whose deletion answers with the object instead of a Status, as upstream's do. */
const deletedObjectResources = new Set([
  'pods',
  'services',
  'serviceaccounts',
  'persistentvolumes',
  'persistentvolumeclaims',
  'podtemplates',
  'resourcequotas',
  'namespaces',
  'csidrivers',
  'csinodes',
  'storageclasses',
  'volumeattachments',
  'volumeattributesclasses',
  'deviceclasses',
  'devicetaintrules',
  'resourceclaims',
  'resourceclaimtemplates',
  'resourcepoolstatusrequests',
  'resourceslices',
]);

/** The parts that the generic registry is made of. */
export interface RegistryParts {
  readonly reader: ObjectReader;
  readonly watches: WatchHandler;
  readonly creator: ObjectCreator;
  readonly updater: ObjectUpdater;
  readonly deleter: ObjectDeleter;
  readonly unreadable: UnreadableObjectDeleter;
  readonly decoder: ObjectDecoder;
  readonly fields: FieldTracker;
  /** Throws `Forbidden` unless the user may create the object that a request for something else would make. */
  readonly mayCreate: (context: ResourceContext) => Promise<void>;
  readonly clock: Clock;
}

/** Serves every resource of the table, and the subresources that are another view of the object itself. */
export class ResourceHandler {
  constructor(private readonly parts: RegistryParts) {}

  handle(context: ResourceContext): Work<ApiResponse> {
    if (isUnsafeDeletion(context.request, releaseOf(context.info))) return this.deleteUnsafely(context);
    switch (context.target.verb) {
      case 'get':
        return this.get(context);
      case 'list':
        return this.parts.reader.list(context, this.represent(context));
      case 'watch':
        return this.parts.watches.watch(context, this.represent(context));
      case 'create':
        return this.create(context);
      case 'update':
        return this.update(context);
      case 'patch':
        return this.patch(context);
      case 'delete':
        return this.delete(context);
      case 'deletecollection':
        return this.deleteCollection(context);
      default:
        throw methodNotAllowed(context.info, context.target.verb);
    }
  }

  represent(context: ResourceContext): Representation {
    return representationFor(context, this.parts.clock);
  }

  private async get(context: ResourceContext): Promise<ApiResponse> {
    return this.represent(context).object(await this.parts.reader.get(context));
  }

  private *create(context: ResourceContext): Task<ApiResponse> {
    checkWriteOptions(context, 'CreateOptions');
    const representation = this.represent(context);
    const object = yield* this.parts.decoder.decode(context);
    dedupOwnerReferences(object, context.notes, 'asSent');
    const created = yield* this.parts.creator.create(context, object);
    return representation.object(created, 201);
  }

  private *update(context: ResourceContext): Task<ApiResponse> {
    checkWriteOptions(context, 'UpdateOptions');
    const representation = this.represent(context);
    const object = yield* this.parts.decoder.decode(context);
    dedupOwnerReferences(object, context.notes, 'asSent');
    const overlay = overlayOf(context.stored, context.target.subresource);
    const { updater } = this.parts;
    const { object: written, outcome } =
      overlay === undefined
        ? yield* updater.replace(context, object)
        : yield* updater.modify(context, (current) => overlay(copyJson(object), current.object));
    return representation.object(written, outcome === 'created' ? 201 : 200);
  }

  private *patch(context: ResourceContext): Task<ApiResponse> {
    const representation = this.represent(context);
    checkWriteOptions(context, patchFormOf(context) === 'apply' ? 'ApplyOptions' : 'PatchOptions');
    const patch = readPatch(context);
    if (patch.form === 'apply') return yield* awaited(this.apply(context, patch, representation));
    const { object } = yield* this.parts.updater.patch(context, ({ object }) => this.patched(context, patch, object));
    return representation.object(object);
  }

  private *patched(context: ResourceContext, patch: PatchRequest, current: ApiObject): Task<ApiObject> {
    const { info, stored, target } = context;
    // A custom resource is defaulted in place, and the current one lacks the defaults of a version that it is not stored in.
    const base = info.custom ? copyJson(current) : convertVersion(current, stored, info);
    const patched = applyPatch(patch, base, context, info.typeName);
    yield* awaited(context.notes.yieldIfBusy());
    const decoded = this.parts.decoder.decodePatched(patched, context);
    checkSameAddress(decoded, context);
    return overlayOf(stored, target.subresource)?.(decoded, current) ?? decoded;
  }

  private async apply(
    context: ResourceContext,
    patch: PatchRequest,
    representation: Representation,
  ): Promise<ApiResponse> {
    const { stored, target } = context;
    const { updater, fields, decoder } = this.parts;
    const request = new ApplyRequest(context, patch, fields, decoder);
    const overlay = overlayOf(stored, target.subresource);
    const { object, outcome } = await runTask(
      updater.apply(context, async (current) => {
        if (current === undefined) await this.parts.mayCreate(context);
        const applied = await request.appliedTo(stored.custom ? copyJson(current?.object) : current?.object);
        if (current === undefined) checkNoUid(applied, context);
        checkSameAddress(applied, context);
        if (overlay === undefined || current === undefined) return applied;
        const laid = overlay(applied, current.object);
        const { managedFields } = applied.metadata;
        return { ...laid, metadata: { ...laid.metadata, managedFields } } as ApiObject;
      }),
    );
    return representation.object(object, outcome === 'created' ? 201 : 200);
  }

  private async delete(context: ResourceContext): Promise<ApiResponse> {
    const representation = this.represent(context);
    const options = deletionOptionsOf(context);
    const result = await this.parts.deleter.delete(context, options);
    const { object, outcome } = result;
    const { stored } = context;
    const showsObject = stored.custom === undefined && deletedObjectResources.has(stored.resource);
    if (outcome !== 'deleted' || showsObject) {
      const accepted = outcome !== 'deleted' && options.orphanDependents === false;
      return representation.object(object, accepted ? 202 : 200);
    }
    return jsonResponse(deletedStatus(context.info, result));
  }

  private async deleteUnsafely(context: ResourceContext): Promise<ApiResponse> {
    const { info, target } = context;
    await this.parts.unreadable.delete(context, deletionOptionsOf(context));
    return jsonResponse({ ...successStatus(info), details: { name: target.name, kind: info.kind } });
  }

  private async deleteCollection(context: ResourceContext): Promise<ApiResponse> {
    const representation = this.represent(context);
    const { objects, metadata } = await this.parts.reader.select(context);
    await this.parts.deleter.deleteAll(context, objects, deletionOptionsOf(context));
    return representation.list(objects, metadata);
  }
}

/** The form of response that the request asks for. Ages in tables are measured by `clock`. */
export function representationFor({ request, target, info, stored }: ResourceContext, clock: Clock): Representation {
  const { query } = request;
  const accept = request.header('accept');
  const form = info.custom === undefined ? negotiate(accept) : negotiateCustom(accept);
  const includeObject = query.get('includeObject') ?? '';
  // A watch cannot fail once it has begun.
  if (target.verb === 'watch' && form.as === 'Table') includeObjectOf(includeObject);
  return representationOf({
    info,
    stored,
    form,
    clock,
    includeObject,
    pretty: booleanParameter(query, 'pretty') ?? false,
  });
}

/** A patch cannot move an object. */
function checkSameAddress(object: ApiObject, context: ResourceContext): void {
  const { info, target } = context;
  const { namespace = '' } = object.metadata;
  if (info.namespaced && namespace !== '' && namespace !== target.namespace) {
    throw badRequest('the namespace of the provided object does not match the namespace sent on the request');
  }
  adoptName(object, context);
}

function deletedStatus(info: ResourceInfo, result: ChangeResult): Status {
  const { name, uid } = result.object.object.metadata;
  const details = { name, ...(info.group !== '' && { group: info.group }), kind: info.resource, uid };
  return { ...successStatus(info, result), details };
}
