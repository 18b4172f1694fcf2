import { encodeProtobuf, hasProtobuf, type KindedObject, protobufMediaType } from '@orrery/api';
import type { Timers } from '@orrery/runtime';
import { type ApiResponse, jsonMediaType } from '../http/api-response.ts';
import type { RequestInfo } from '../request-info/request-info.ts';
import { acceptedForms } from './accept.ts';

/** Subresources whose answers are not ours. */
const passedThrough = new Set(['proxy', 'log', 'exec', 'attach', 'portforward']);

/** Does the client name protobuf, in a request whose response this server encodes? */
export function acceptsProtobuf(accept: string | undefined, target: RequestInfo): boolean {
  return (
    accept?.includes(protobufMediaType) === true && target.kind !== 'path' && !passedThrough.has(target.subresource)
  );
}

/**
 * The response in protobuf where the client prefers that and the kind has such a form. It is the last step of a request, because the audit log reads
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
  const form = acceptedForms(accept, 'plain')[0] ?? acceptedForms(accept, 'shapes')[0];
  if (form?.encoding !== 'protobuf') return response;
  const object = JSON.parse(new TextDecoder().decode(body)) as KindedObject;
  return hasProtobuf(object) ? { ...response, contentType: protobufMediaType, body: encodeProtobuf(object) } : response;
}
