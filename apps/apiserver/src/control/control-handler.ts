import {
  type ApiObject,
  badRequest,
  encodeObject,
  fromStatus,
  isRecord,
  type Status,
  serviceUnavailable,
} from '@orrery/api';
import { isUnanswered } from '@orrery/bus';
import { apiv1, encodeMessage } from '@orrery/proto';
import type { ServiceContext } from '@orrery/service';
import { CachedObject } from '../cache/cached-object.ts';
import type { ApiResponse } from '../http/api-response.ts';
import { decodeBody } from '../negotiation/request-body.ts';
import { deletionOptionsOf } from '../registry/deletion-options.ts';
import { applyPatch, readPatch } from '../registry/patch-request.ts';
import type { ResourceContext } from '../registry/resource-context.ts';
import { representationFor } from '../registry/resource-handler.ts';

/** The launcher may be busy with a large restore. */
const silenceMaxMs = 60_000;

/** Passes authorized requests of the control API on to the launcher. Admission does not see them. */
export class ControlHandler {
  constructor(private readonly service: ServiceContext) {}

  async handle(context: ResourceContext): Promise<ApiResponse> {
    const { request, target } = context;
    const representation = representationFor(context, this.service.host.clock);
    if (request.query.has('dryRun') || (target.verb === 'delete' && deletionOptionsOf(context).dryRun?.length))
      throw badRequest('the control API does not support dryRun');
    if (request.query.get('labelSelector')) throw badRequest('the control API does not support label selectors');
    const result = await this.send(
      context,
      target.verb === 'patch' ? 'update' : target.verb,
      await this.objectOf(context),
    );
    for (const { status } of [result].flat() as { status?: { warnings?: string[] } }[])
      for (const warning of status?.warnings ?? []) context.notes.warn(warning);
    if (!Array.isArray(result)) return representation.object(served(result), target.verb === 'create' ? 201 : 200);
    return representation.list(result.map(served), { resourceVersion: '' });
  }

  private async objectOf(context: ResourceContext): Promise<unknown> {
    const { request, target, info } = context;
    if (target.verb === 'patch') {
      const current = (await this.send(context, 'get', {})) as ApiObject;
      return applyPatch(readPatch(context), current, context, '').value;
    }
    if (target.verb !== 'create' && target.verb !== 'update') return {};
    const { value } = decodeBody(request.body, request.header('content-type'), info.kind);
    context.notes.sent(value);
    return value;
  }

  private async send(
    { request, target, user }: ResourceContext,
    verb: string,
    object: unknown,
  ): Promise<ApiObject | ApiObject[]> {
    if (!isRecord(object)) throw badRequest('the body must be an object');
    const { bus, subjects } = this.service;
    const message = {
      method: verb,
      path: `${target.resource}/${target.name}`,
      body: Buffer.from(JSON.stringify({ ...object, requestedBy: user.name })),
    };
    const data = encodeMessage(apiv1.Request, apiv1.Request.fromPartial(message));
    const options = { timeoutMs: silenceMaxMs, signal: request.signal };
    let response: apiv1.ResponseChunk | undefined;
    try {
      for await (const chunk of bus.requestMany(subjects.controlApi(), data, options)) {
        response = apiv1.ResponseChunk.decode(chunk);
      }
    } catch (error) {
      if (!isUnanswered(error) && !request.signal.aborted) throw error;
    }
    if (response === undefined) throw serviceUnavailable("the cluster's launcher does not respond");
    const result = JSON.parse(Buffer.from(response.body).toString());
    if (response.status >= 300) throw fromStatus(result as Status);
    return result;
  }
}

function served(object: ApiObject): CachedObject {
  return new CachedObject('', 0, encodeObject(object));
}
