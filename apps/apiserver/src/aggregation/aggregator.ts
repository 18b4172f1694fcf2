import { type GroupVersion, unknownResource } from '@orrery/api';
import type { UserInfo } from '../authentication/user-info.ts';
import type { ApiRequest } from '../http/api-request.ts';
import { type ApiResponse, jsonResponse, textResponse } from '../http/api-response.ts';
import { errorResponse } from '../http/error-response.ts';
import type { SimulatedBackends } from '../simulated-backends/simulated-backends.ts';
import { connectionProblem } from '../webhooks/connection-problem.ts';
import { type ApiServices, isAvailable, type RemoteApiService } from './api-services.ts';
import type { RemoteApiServers } from './remote-api-server.driver.ts';

const unavailable = 503;

/** Passes requests for group versions that extension API servers serve on to them. */
export class Aggregator {
  constructor(
    private readonly services: ApiServices,
    private readonly servers: RemoteApiServers,
    private readonly simulatedBackends: SimulatedBackends,
  ) {}

  /** Who serves the path; `undefined`: this server. */
  remoteOf(path: string): RemoteApiService | undefined {
    const groupVersion = groupVersionOf(path);
    const service = groupVersion && this.services.remote(groupVersion);
    if (service === undefined || !this.simulatedBackends.hasMetricsFor(service)) return service;
    return this.simulatedBackends.isHealthy(service, service.spec.service) ? undefined : service;
  }

  /** The remote server's answer, as it comes. Failures are plain text, as upstream's are. */
  async handle(service: RemoteApiService, request: ApiRequest, user: UserInfo): Promise<ApiResponse> {
    if (this.simulatedBackends.isHealthy(service, service.spec.service)) return emptyApiResponse(service, request);
    if (!isAvailable(service)) return problem('service unavailable');
    try {
      this.servers.resolve(service);
    } catch {
      return problem('service unavailable');
    }
    try {
      return await this.servers.forward(service, user, request);
    } catch (error) {
      return problem(connectionProblem(error));
    }
  }
}

/** Of `/apis/<group>/<version>` and everything below it. */
function groupVersionOf(path: string): GroupVersion | undefined {
  if (!path.startsWith('/apis/')) return undefined;
  const [, , group = '', version = ''] = path.split('/', 4);
  return group === '' || version === '' ? undefined : { group, version };
}

/** What a server responds that serves the group version without any resource. */
function emptyApiResponse({ spec }: RemoteApiService, { method, path }: ApiRequest): ApiResponse {
  const groupVersion = `${spec.group}/${spec.version}`;
  const isDiscovery = method === 'GET' && path.replace(/\/$/, '') === `/apis/${groupVersion}`;
  if (!isDiscovery) return errorResponse(unknownResource());
  return jsonResponse({ kind: 'APIResourceList', apiVersion: 'v1', groupVersion, resources: [] });
}

function problem(text: string): ApiResponse {
  return {
    ...textResponse(`${text}\n`, unavailable),
    headers: { 'x-content-type-options': 'nosniff' },
  };
}
