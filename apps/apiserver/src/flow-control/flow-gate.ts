import type { Work } from '@orrery/runtime';
import type { UserInfo } from '../authentication/user-info.ts';
import type { ApiRequest } from '../http/api-request.ts';
import type { ApiResponse } from '../http/api-response.ts';
import { isLongRunning } from '../request-info/long-running.ts';
import type { RequestInfo } from '../request-info/request-info.ts';
import type { FlowController } from './flow-controller.ts';
import type { RequestWidth } from './request-width.ts';

/** The pipeline's step of flow control. A watch counts until it has begun; what else lasts is not limited. */
export class FlowGate {
  constructor(
    private readonly controller: FlowController,
    private readonly width: RequestWidth,
  ) {}

  /** `headers`: those that each answer of this request carries; flow control adds its own. */
  pass(
    request: ApiRequest,
    target: RequestInfo,
    user: UserInfo,
    headers: Record<string, string>,
    work: () => Work<ApiResponse>,
  ): Work<ApiResponse> {
    if (isLongRunning(target) && target.verb !== 'watch') return work();
    const assignment = this.controller.assign(user, target);
    if (assignment === undefined) return work();
    Object.assign(headers, assignment.headers);
    return assignment.run(this.width.seatsOf(target, request.query), request.signal, work);
  }
}
