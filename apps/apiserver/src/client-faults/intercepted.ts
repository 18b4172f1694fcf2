import { runTask, type Work } from '@orrery/runtime';
import type { ApiRequest } from '../http/api-request.ts';
import type { ApiResponse } from '../http/api-response.ts';
import type { UserRequest } from '../request-info/user-request.ts';
import type { RequestInterceptor } from './request-interceptor.ts';

/** Passes the resource requests of the interceptor's user through it, and serves all others directly. */
export function intercepted(
  interceptor: RequestInterceptor,
  { request, target, user }: UserRequest,
  serve: (request: ApiRequest) => Work<ApiResponse>,
): Work<ApiResponse> {
  if (target.kind === 'path' || interceptor.user !== user.name) return serve(request);
  const proceed = async (query = request.query) => withPrintedBody(await runTask(serve({ ...request, query })));
  return interceptor.intercept({ request, target, proceed });
}

/** An interceptor may index the pieces of a list. */
function withPrintedBody(response: ApiResponse): ApiResponse {
  const { body, listBytes } = response;
  return listBytes === undefined ? response : { ...response, body: [...(body as Iterable<Uint8Array>)] };
}
