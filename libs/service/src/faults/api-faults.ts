import { type ApiError, booleanParameter, conflict, internal, tooManyRequests } from '@orrery/api/objects';
import { apiv1, encodeMessage } from '@orrery/proto';
import { type ActiveFault, type ActiveFaults, delayOf } from './active-faults.ts';
import { type FaultedRequest, selectsRequest } from './request-filter.ts';

/** Group, namespace, resource, name and subresource of a request's path. */
const resourcePath =
  /^\/(?:api|apis\/([^/]+))\/[^/]+(?:\/namespaces\/([^/]+)(?=\/(?!status$|finalize$)))?\/([^/]+)(?:\/([^/]+))?(?:\/([^/]+))?/;

/** The user agent of an experiment's probes on the bus. Their reads are spared, as those over HTTPS are: a blind experiment has no verdict. */
export const probeUserAgent = 'orrery-chaos';

/** Without its batch, so that a fault can strike each Event in a request of its own. */
export function withoutBatch(data: Uint8Array): Uint8Array {
  const request = apiv1.Request.decode(data);
  return request.batch === undefined ? data : encodeMessage(apiv1.Request, { ...request, batch: undefined });
}

/** The answer to an `orrery.api.v1.Request`: that of `send`, or a refusal in its place. A refused request is not carried out. */
export async function* withApiFaults(
  faults: ActiveFaults,
  data: Uint8Array,
  send: () => AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const { method, path, userAgent } = apiv1.Request.decode(data);
  if (method === 'GET' && userAgent === probeUserAgent) return yield* send();
  const request = requestOf(method, path);
  const { resource } = request;
  const meant = (fault: ActiveFault): boolean => selectsRequest(fault, request);
  const error = injectedError(faults, request);
  if (error) return yield refusal(error);

  // Candidates that do not lead write these too.
  const isAct = method !== 'GET' && resource !== 'leases' && resource !== 'events' && !resource.endsWith('reviews');
  let isFirst = true;
  for await (const chunk of send()) {
    if (isFirst && isAct && apiv1.ResponseChunk.decode(chunk).status < 300) faults.striking('count-writes');
    if (isFirst) await faults.wait(delayOf(faults.striking('api-late', meant)));
    isFirst = false;
    yield chunk;
  }
}

/** What a request gets in place of being carried out. */
export function injectedError(faults: ActiveFaults, request: ReturnType<typeof requestOf>): ApiError | undefined {
  const { verb, group, resource, name } = request;
  const strikes = (kind: 'api-error' | 'api-throttle' | 'api-conflict') =>
    faults.striking(kind, (fault) => selectsRequest(fault, request)).length > 0;
  if (strikes('api-error')) return internal('a fault lets this request fail');
  if (strikes('api-throttle')) return tooManyRequests('Too many requests, please try again later.', 1);
  const isUpdate = verb === 'update' || verb === 'patch';
  return isUpdate && strikes('api-conflict') ? conflict({ group, resource }, name) : undefined;
}

export function requestOf(method: string, url: string): FaultedRequest & { readonly name: string } {
  const [path = '', query] = url.split('?');
  const [, group = '', namespace = '', resource = '', name = '', subresource = ''] = resourcePath.exec(path) ?? [];
  const listVerb = booleanParameter(new URLSearchParams(query), 'watch') ? 'watch' : 'list';
  const verbs: Record<string, string> = {
    POST: 'create',
    PUT: 'update',
    ...(resource !== '' && name === '' && { GET: listVerb, DELETE: 'deletecollection' }),
  };
  return { verb: verbs[method] ?? method.toLowerCase(), group, namespace, resource, name, subresource };
}

function refusal({ status }: ApiError): Uint8Array {
  const body = Buffer.from(JSON.stringify(status));
  const chunk = { status: status.code ?? 500, contentType: 'application/json', body, warnings: [] };
  return encodeMessage(apiv1.ResponseChunk, chunk);
}
