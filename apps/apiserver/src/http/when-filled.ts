import { serviceUnavailable } from '@orrery/api';
import type { ApiRequest } from './api-request.ts';
import type { ApiResponse } from './api-response.ts';
import { errorResponse } from './error-response.ts';

type Handler = (request: ApiRequest) => Promise<ApiResponse>;

/** Lets requests through when the cache is filled: before that nearly every answer would be wrong. Health is told at any time. */
export function whenFilled(
  cache: { readonly filled: boolean; readonly problem: string | undefined },
  health: { answer(path: string, query: URLSearchParams): Promise<ApiResponse> | undefined },
  pipeline: { handle: Handler },
  /** Requests that pass at any time, because they remove what keeps the cache from filling. */
  isRepair: (request: ApiRequest) => boolean,
): Handler {
  return async (request) => {
    if (cache.filled || isRepair(request)) return pipeline.handle(request);
    const unavailable = (): ApiResponse => errorResponse(serviceUnavailable(`the API server starts: ${cache.problem}`));
    return (await health.answer(request.path, request.query)) ?? unavailable();
  };
}
