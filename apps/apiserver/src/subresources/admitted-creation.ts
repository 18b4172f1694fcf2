import { type ApiObject, apiVersionOf, copyJson, deepEqual, isRecord } from '@orrery/api';
import { awaited, type Task } from '@orrery/runtime';
import type { AdmissionChain } from '../admission/admission.ts';
import { admissionKind } from '../admission/webhook/admission-kind.ts';
import type { ApiRequest } from '../http/api-request.ts';
import { type ApiResponse, jsonMediaType } from '../http/api-response.ts';
import { negotiate } from '../negotiation/accept.ts';
import { decodeBody } from '../negotiation/request-body.ts';
import type { ResourceContext } from '../registry/resource-context.ts';
import { creationAttributes } from './posted-object.ts';
import type { SpecialHandler } from './resource-routes.ts';

/** For reviews: asks admission before the handler gets to see it. */
export class AdmittedCreation implements SpecialHandler {
  constructor(
    private readonly handler: SpecialHandler,
    private readonly admission: AdmissionChain,
  ) {}

  *handle(context: ResourceContext): Task<ApiResponse> {
    const { request, target, info } = context;
    if (target.verb !== 'create') return yield* awaited(this.handler.handle(context));
    negotiate(request.header('accept'), 'plain');
    const kind = admissionKind(info, target.subresource);
    const { value } = decodeBody(request.body, request.header('content-type'), kind.kind);
    // The handler says what is wrong with it.
    if (!isRecord(value)) return yield* awaited(this.handler.handle(context));
    const sent = { ...value, kind: kind.kind, apiVersion: apiVersionOf(kind), metadata: value.metadata ?? {} };
    context.notes.sent(sent);
    const object = copyJson(sent) as unknown as ApiObject;
    const attributes = creationAttributes(context, object);
    yield* this.admission.admit(attributes);
    yield* this.admission.validate(attributes);
    return yield* awaited(
      this.handler.handle(deepEqual(object, sent) ? context : { ...context, request: withBody(request, object) }),
    );
  }
}

function withBody(request: ApiRequest, object: ApiObject): ApiRequest {
  return {
    ...request,
    body: Buffer.from(JSON.stringify(object)),
    header: (name) => (name === 'content-type' ? jsonMediaType : request.header(name)),
  };
}
