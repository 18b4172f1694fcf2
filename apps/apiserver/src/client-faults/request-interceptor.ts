import type { ApiRequest } from '../http/api-request.ts';
import type { ApiResponse } from '../http/api-response.ts';
import type { ResourceRequest } from '../request-info/request-info.ts';

/** A resource request after authentication, and before flow control and authorization. */
export interface InterceptedRequest {
  readonly request: ApiRequest;
  readonly target: ResourceRequest;
  /** Serves the request, or the same with another query. Rejects with `ApiError`. */
  proceed(query?: URLSearchParams): Promise<ApiResponse>;
}

/** Decides, in the API server's process, what becomes of each resource request of one user. */
export interface RequestInterceptor {
  readonly user: string;
  intercept(request: InterceptedRequest): Promise<ApiResponse>;
}
