import type { UserInfo } from '../authentication/user-info.ts';
import type { ApiRequest } from '../http/api-request.ts';
import type { RequestInfo } from './request-info.ts';

/** An authenticated request, as the test instruments that wrap the pipeline's steps see it. */
export interface UserRequest {
  readonly request: ApiRequest;
  readonly target: RequestInfo;
  readonly user: UserInfo;
}
