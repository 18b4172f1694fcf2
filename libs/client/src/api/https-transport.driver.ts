import type { IncomingMessage } from 'node:http';
import { Agent, request as httpsRequest } from 'node:https';
import {
  type ApiStreamOptions,
  type ApiTransport,
  type ApiTransportRequest,
  type ApiTransportResponse,
  type ApiTransportStream,
  ApiUnreachableError,
  isForLease,
  wholeAnswer,
} from './api-transport.ts';
import type { ClusterAccess } from './kubeconfig.ts';

const socketsMax = 16;
const timeoutMs = 30_000;

/** Requests over kept-alive HTTPS connections, at most 16 at once; more wait. Answers that last, and leases, have connections of their own. */
export class HttpsTransport implements ApiTransport {
  readonly host: string;
  private readonly agent: Agent;
  private readonly ownAgent: Agent;

  constructor(private readonly access: ClusterAccess) {
    this.host = URL.parse(access.server)?.host ?? access.server;
    const options = {
      keepAlive: true,
      ca: access.certificateAuthority,
      cert: access.clientCertificate,
      key: access.clientKey,
      rejectUnauthorized: access.insecureSkipTlsVerify !== true,
    };
    this.agent = new Agent({ ...options, maxSockets: socketsMax });
    this.ownAgent = new Agent(options);
  }

  async send(request: ApiTransportRequest): Promise<ApiTransportResponse> {
    return wholeAnswer(await this.open(request));
  }

  async open(
    request: ApiTransportRequest,
    { signal, silenceMaxMs }: ApiStreamOptions = {},
  ): Promise<ApiTransportStream> {
    const { method, path, contentType, accept = 'application/json', body } = request;
    const { currentToken, server } = this.access;
    const bearerToken = currentToken === undefined ? this.access.bearerToken : await currentToken();
    const headers: Record<string, string | number> = { accept };
    if (contentType !== '') headers['content-type'] = contentType;
    if (body.length > 0) headers['content-length'] = body.length;
    if (bearerToken !== undefined) headers.authorization = `Bearer ${bearerToken}`;

    const timeout = silenceMaxMs ?? timeoutMs;
    const agent = silenceMaxMs === undefined && !isForLease(request) ? this.agent : this.ownAgent;
    return new Promise((resolve, reject) => {
      const outgoing = httpsRequest(new URL(path, server), { method, headers, agent, timeout, signal });
      outgoing.on('error', (error) => reject(unreachable(path, error)));
      outgoing.on('timeout', () => outgoing.destroy(new Error(`nothing came for ${timeout} ms`)));
      outgoing.on('response', (response) =>
        resolve({ status: response.statusCode ?? 0, body: bodyOf(response, path) }),
      );
      outgoing.end(body);
    });
  }

  close(): void {
    this.agent.destroy();
    this.ownAgent.destroy();
  }
}

async function* bodyOf(response: IncomingMessage, path: string): AsyncIterable<Uint8Array> {
  try {
    yield* response as AsyncIterable<Uint8Array>;
  } catch (error) {
    throw unreachable(path, error as Error);
  }
}

function unreachable(path: string, cause: NodeJS.ErrnoException): ApiUnreachableError {
  return new ApiUnreachableError(path, cause.code === 'ECONNREFUSED' ? 'no' : 'unknown', { cause });
}
