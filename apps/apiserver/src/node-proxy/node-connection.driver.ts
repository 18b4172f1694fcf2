import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import { badRequest, hostAndPort, internal, notFound, serviceUnavailable } from '@orrery/api';
import type { KubeletClientConfig } from '../config/api-server-config.ts';
import type { ApiRequest } from '../http/api-request.ts';
import type { ApiResponse } from '../http/api-response.ts';
import { openRequest } from '../webhooks/open-request.driver.ts';
import type { Authority } from '../webhooks/service-resolver.ts';
import { type ForwardTarget, tunnel, untilGone } from './http-forwarding.driver.ts';

/** Where a kubelet listens. */
export interface KubeletAddress extends Authority {
  readonly node: string;
}

const connectTimeoutMs = 10_000;
/** Bytes of a kubelet's error text that are passed on. */
const errorTextMax = 4_096;

/** HTTPS to kubelets with the API server's client certificate. */
export class NodeConnection {
  constructor(private config: KubeletClientConfig) {}

  /** For new connections. */
  useCertificates(config: KubeletClientConfig): void {
    this.config = config;
  }

  /** The body as it comes; `signal` ends it. */
  async stream(address: KubeletAddress, path: string, signal: AbortSignal): Promise<ApiResponse> {
    const response = await this.open(address, path, signal);
    const status = response.statusCode ?? 502;
    if (status >= 300) throw failureOf(status, await textOf(response));
    const contentType = response.headers['content-type'] ?? 'text/plain';
    return { status: 200, contentType, body: untilGone(response, signal) };
  }

  /**
   * Passes a request on as it is, and the answer, whatever they say. A connection that is upgraded goes through to the kubelet: raw bytes both ways, in the
   * protocol that they agree on.
   */
  async forward(address: KubeletAddress, path: string, request: ApiRequest): Promise<ApiResponse> {
    try {
      return await tunnel(request, this.target(address, path));
    } catch (error) {
      throw unreachable(address, error as Error);
    }
  }

  /** A TCP connection to a pod of the kubelet's node. Where the pod does not accept it, the error is that of `net.connect`. */
  dial(kubelet: KubeletAddress, address: string, port: number, signal: AbortSignal): Promise<Duplex> {
    const { connection, secure, path } = this.target(
      kubelet,
      `/tunnel?${new URLSearchParams({ address, port: `${port}` })}`,
    );
    const request = openRequest(kubelet, {
      ...connection,
      secure,
      path,
      headers: { connection: 'Upgrade', upgrade: 'tcp' },
    });
    const abort = () => request.destroy(signal.reason);
    signal.addEventListener('abort', abort);
    return new Promise<Duplex>((resolve, reject) => {
      request.on('error', (error) => reject(unreachable(kubelet, error)));
      request.once('upgrade', (_, socket, head) => {
        socket.unshift(head);
        resolve(socket);
      });
      request.once('response', async (response) => {
        const code = await textOf(response).catch(String);
        reject(
          Object.assign(new Error(`the kubelet of ${kubelet.node} opens no tunnel: ${code}`), { code, address, port }),
        );
      });
      request.end();
    }).finally(() => signal.removeEventListener('abort', abort));
  }

  private async open(address: KubeletAddress, path: string, signal: AbortSignal): Promise<IncomingMessage> {
    try {
      const { secure, connection } = this.target(address, path);
      const request = openRequest(address, { ...connection, secure, method: 'GET', path });
      request.setTimeout(connectTimeoutMs, () => {
        if (request.socket?.connecting) request.destroy(new Error('dial tcp: i/o timeout'));
      });
      signal.addEventListener('abort', () => request.destroy(), { once: true });
      return await new Promise((resolve, reject) => {
        request.once('response', resolve);
        request.once('error', reject);
        request.end();
      });
    } catch (error) {
      throw unreachable(address, error as Error);
    }
  }

  private target({ node, ...authority }: KubeletAddress, path: string): ForwardTarget {
    const { certificate, key, certificateAuthority } = this.config;
    return {
      ...authority,
      secure: true,
      path,
      headers: { host: hostAndPort(authority.host, authority.port) },
      connection: {
        agent: false as const,
        cert: certificate,
        key,
        ca: certificateAuthority,
        checkServerIdentity: (name: string, peer: PeerCertificate) => identityProblem(name, peer, node),
      },
    };
  }
}

/** A kubelet may prove itself by its node's name as well as by its address, since addresses change. */
function identityProblem(host: string, peer: PeerCertificate, node: string): Error | undefined {
  const name = [peer.subject?.CN ?? ''].flat()[0];
  return name === `system:node:${node}` ? undefined : checkServerIdentity(host, peer);
}

async function textOf(response: IncomingMessage): Promise<string> {
  let text = '';
  for await (const chunk of response) {
    text += String(chunk);
    if (text.length > errorTextMax) break;
  }
  return text.slice(0, errorTextMax).trim();
}

function failureOf(status: number, text: string): Error {
  if (status === 400) return badRequest(text);
  if (status === 404) return notFound({ group: '', resource: 'pods/log' }, text);
  return internal(new Error(text === '' ? `kubelet answered ${status}` : text));
}

function unreachable(address: KubeletAddress, error: Error): Error {
  return serviceUnavailable(`error trying to reach the kubelet of ${address.node}: ${error.message}`);
}
