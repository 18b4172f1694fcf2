import {
  type ApiObject,
  badRequest,
  conflict,
  copyJson,
  dnsSubdomainErrors,
  inRelease,
  internal,
  invalid,
  invalidValue,
  methodNotAllowed,
  type ResourceInfo,
  releaseOf,
  ScaleManagers,
  validateMeta,
} from '@orrery/api';
import { awaited, runTask, type Task, type Work } from '@orrery/runtime';
import { type ScaleView, scaleOf, unsetReplicas, withReplicas } from '../admission/scale.ts';
import type { CachedObject } from '../cache/cached-object.ts';
import { type ApiResponse, jsonResponse } from '../http/api-response.ts';
import { ApplyRequest } from '../registry/apply-request.ts';
import type { FieldTracker } from '../registry/field-tracker.ts';
import type { ObjectDecoder } from '../registry/object-decoder.ts';
import { adoptName, adoptNamespace, checkUid } from '../registry/object-metadata.ts';
import type { ObjectReader } from '../registry/object-reader.ts';
import type { ObjectUpdater } from '../registry/object-updater.ts';
import { applyPatch, patchFormOf, readPatch } from '../registry/patch-request.ts';
import type { ResourceContext } from '../registry/resource-context.ts';
import { checkWriteOptions } from '../registry/write-options.ts';

const scaleKind = { group: 'autoscaling', version: 'v1', kind: 'Scale' };
const scaleType = 'api.autoscaling.v1.Scale';

/** The `scale` subresource: a small view through which replicas are read and set. */
export class ScaleHandler {
  constructor(
    private readonly reader: ObjectReader,
    private readonly updater: ObjectUpdater,
    private readonly decoder: ObjectDecoder,
    private readonly fields: FieldTracker,
  ) {}

  async handle(context: ResourceContext): Promise<ApiResponse> {
    switch (context.target.verb) {
      case 'get':
        return scaleResponse(context, await this.reader.get(context));
      case 'update': {
        checkWriteOptions(context, 'UpdateOptions');
        const view = scaleContext(context);
        const sent = await runTask(this.decoder.decode(view));
        adoptNamespace(sent, view);
        adoptName(sent, view);
        return this.write({ ...context, sentScale: { ...sent } }, (old) => this.tracked(view, old, copyJson(sent)));
      }
      case 'patch':
        return this.patch(context);
      default:
        throw methodNotAllowed(context.info, context.target.verb);
    }
  }

  private async patch(context: ResourceContext): Promise<ApiResponse> {
    checkWriteOptions(context, patchFormOf(context) === 'apply' ? 'ApplyOptions' : 'PatchOptions');
    const patch = readPatch(context);
    const view = scaleContext(context);
    return this.write(context, (old) =>
      patch.form === 'apply'
        ? new ApplyRequest(view, patch, this.fields, this.decoder).appliedTo(old)
        : this.tracked(view, old, this.decoder.decodePatched(applyPatch(patch, old, view, scaleType), view)),
    );
  }

  private *tracked(view: ResourceContext, old: ApiObject, scale: ApiObject): Task<ApiObject> {
    yield* this.fields.track(view, old, scale);
    return scale;
  }

  /** `changed` gets and returns a Scale with its managed fields. */
  private async write(context: ResourceContext, changed: (old: ApiObject) => Work<ApiObject>): Promise<ApiResponse> {
    const paths = context.info.custom?.scale;
    const { object } = await runTask(
      this.updater.modifyTracked(context, function* ({ object: workload }) {
        const { managedFields: entries, ...metadata } = workload.metadata;
        const managers = new ScaleManagers(context.info, entries);
        const old = scaleOf(workload, paths);
        const scale = yield* awaited(
          changed(withoutUndefined({ ...old, metadata: { ...old.metadata, managedFields: managers.ofScale() } })),
        );
        const replicas = checkedReplicas(scale, workload, context);
        const managedFields = managers.ofWorkload(scale.metadata.managedFields);
        const resourceVersion = scale.metadata.resourceVersion || metadata.resourceVersion;
        return withReplicas(
          { ...workload, metadata: { ...metadata, resourceVersion, ...(managedFields && { managedFields }) } },
          replicas,
          paths,
        );
      }),
    );
    return scaleResponse(context, object);
  }
}

/** Throws `InternalError` for a custom resource that has no number of replicas. */
export function scaleResponse({ info }: ResourceContext, { object }: CachedObject): ApiResponse {
  const paths = info.custom?.scale;
  const scale = scaleOf(object, paths);
  if (scale.spec.replicas !== unsetReplicas) return jsonResponse(scale);
  throw internal(new Error(`the spec replicas field ${JSON.stringify(paths?.specReplicasPath)} does not exist`));
}

/** By the workload's row. Field managers are kept for each row. */
const scaleRows = new WeakMap<ResourceInfo, ResourceInfo>();

/** The request as if Scale were a resource: it is decoded, patched and tracked as any object is. */
function scaleContext(context: ResourceContext): ResourceContext {
  const info = scaleRows.getOrInsertComputed(context.info, () => ({
    ...context.info,
    ...scaleKind,
    typeName: scaleType,
    custom: undefined,
    subresources: [],
  }));
  return { ...context, info, stored: info };
}

function withoutUndefined(scale: ScaleView): ApiObject {
  return JSON.parse(JSON.stringify(scale)) as ApiObject;
}

/** A custom resource's own validation judges its replicas. */
function checkedReplicas(scale: ApiObject, workload: ApiObject, context: ResourceContext): number {
  const { info, target } = context;
  const { replicas = 0 } = (scale as ApiObject & Pick<ScaleView, 'spec'>).spec;
  adoptName(scale, context);
  adoptNamespace(scale, context);
  if (target.verb === 'update') checkUid(scale, workload, context);
  if (info.custom) {
    if (replicas !== unsetReplicas) return replicas;
    throw badRequest(`the spec replicas field ${JSON.stringify(info.custom.scale?.specReplicasPath)} cannot be empty`);
  }
  const errors = inRelease(releaseOf(info), () => validateMeta(scale.metadata, true, dnsSubdomainErrors));
  if (replicas < 0) errors.push(invalidValue('spec.replicas', replicas, 'must be greater than or equal to 0'));
  if (errors.length > 0) throw invalid(scaleKind, target.name, errors);
  const { uid } = scale.metadata;
  if (!uid || uid === workload.metadata.uid) return replicas;
  const detail = `Precondition failed: UID in precondition: ${uid}, UID in object meta: ${workload.metadata.uid}`;
  throw conflict({ group: info.group, resource: `${info.resource}/scale` }, target.name, detail);
}
