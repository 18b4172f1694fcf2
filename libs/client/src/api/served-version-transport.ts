import { apiVersionOf, type GroupVersionResource, isRecord, ResourceTable } from '@orrery/api/objects';
import { failureOf } from './api-answer.ts';
import {
  type ApiTransport,
  type ApiTransportRequest,
  type ApiTransportResponse,
  type ApiTransportStream,
  wholeAnswer,
} from './api-transport.ts';
import { inVersionOf } from './portable-types.ts';

/**
 * Sends the requests for one built-in resource in a version that the server has. After a 404 for the resource itself it tries the other versions, and
 * stays with the one that works. Where none does, the caller gets the 404. Responses are in the server's version.
 */
export function servedVersionTransport(transport: ApiTransport, type: GroupVersionResource): ApiTransport {
  const versions = ResourceTable.ofAnyVersion()
    .all()
    .filter(({ group, resource }) => group === type.group && resource === type.resource)
    .map(({ version }) => version);
  let served = type.version;

  async function negotiate<R extends ApiTransportResponse | ApiTransportStream>(
    request: ApiTransportRequest,
    send: (request: ApiTransportRequest) => Promise<R>,
  ): Promise<R> {
    const tried = served;
    const first = await send(requestIn(tried, type, request));
    if (!isUnserved(first)) return first;
    for (const version of versions.filter((other) => other !== tried)) {
      const response = await send(requestIn(version, type, request));
      if (isUnserved(response)) continue;
      served = version;
      return response;
    }
    return first;
  }

  const open = transport.open?.bind(transport);
  return {
    send: (request) => negotiate(request, (each) => transport.send(each)),
    ...(open && {
      async open(request, options) {
        const { body, ...head } = await negotiate(request, async (each) => {
          const stream = await open(each, options);
          return stream.status === 404 ? wholeAnswer(stream) : stream;
        });
        return { ...head, body: Symbol.asyncIterator in body ? body : chunksOf(body) };
      },
    }),
  };
}

/** The 404 for a missing object or namespace has its name. */
function isUnserved({ status, body }: ApiTransportResponse | ApiTransportStream): boolean {
  return status === 404 && !(Symbol.asyncIterator in body) && !failureOf({ status, body }).status.details?.name;
}

function requestIn(version: string, type: GroupVersionResource, request: ApiTransportRequest): ApiTransportRequest {
  if (version === type.version) return request;
  const path = request.path.replace(`/${type.version}/`, `/${version}/`);
  if (request.method === 'GET' || request.method === 'DELETE') return { ...request, path };
  const sent: unknown = JSON.parse(Buffer.from(request.body).toString());
  // The paths of a JSON patch stay as they are.
  const body = isRecord(sent) ? inVersionOf({ ...type, version }, sent, apiVersionOf(type)) : sent;
  return { ...request, path, body: Buffer.from(JSON.stringify(body)) };
}

async function* chunksOf(body: Uint8Array): AsyncIterable<Uint8Array> {
  yield body;
}
