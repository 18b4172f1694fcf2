import { encodeProtobuf, hasProtobuf, type KindedObject, protobufMediaType } from '@orrery/api';
import type { Timers } from '@orrery/runtime';
import { type ApiResponse, jsonMediaType } from '../http/api-response.ts';
import type { RequestInfo } from '../request-info/request-info.ts';
import { acceptedForms } from './accept.ts';
import { yamlResponse } from './response-text.ts';

/** Subresources whose answers are not ours. */
export const passedThrough = new Set(['proxy', 'log', 'exec', 'attach', 'portforward']);

/** Does the client name protobuf or YAML, in a request whose response this server encodes? */
export function acceptsOtherEncoding(accept: string | undefined, target: RequestInfo): boolean {
  return /protobuf|yaml/.test(accept ?? '') && target.kind !== 'path' && !passedThrough.has(target.subresource);
}

/**
 * The response in protobuf or YAML where the client prefers that and the kind has such a form. It is the last step of a request, because the audit log reads
 * responses as JSON.
 */
export async function inPreferredEncoding(
  response: ApiResponse,
  accept: string | undefined,
  timers: Timers,
): Promise<ApiResponse> {
  const { body, negotiated } = response;
  if (negotiated !== undefined) {
    if (negotiated.protobuf === undefined) return response;
    return { ...response, contentType: protobufMediaType, body: await negotiated.protobuf(timers) };
  }
  // What no `Representation` has written is one small object: a Status, a Scale, a review.
  if (response.contentType !== jsonMediaType || !(body instanceof Uint8Array)) return response;
  const [form] = [...(response.status < 400 ? [] : acceptedForms(accept, 'plain')), ...acceptedForms(accept, 'shapes')];
  if (form === undefined || form.encoding === 'json') return response;
  const object = JSON.parse(new TextDecoder().decode(body)) as KindedObject;
  if (form.encoding === 'yaml')
    return { ...response, contentType: 'application/yaml', body: Buffer.from(yamlResponse(object)) };
  return hasProtobuf(object) ? { ...response, contentType: protobufMediaType, body: encodeProtobuf(object) } : response;
}
