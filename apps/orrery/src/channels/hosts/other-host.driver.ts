import { once } from 'node:events';
import { Agent, type IncomingMessage, request } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { checkServerIdentity, connect, type PeerCertificate } from 'node:tls';
import type { KeyPair } from '@orrery/certificates';
import { errorMessage, plain } from '@orrery/runtime';
import { asNewConnection, readBody } from '@orrery/runtime/http';
import { acceptsConnections } from '../../host/port-probes.driver.ts';
import { AdminTimeoutError, linesOf, NotRunningError, type RemoteLauncher } from '../admin/admin-socket.driver.ts';
import {
  AdminError,
  failureOf,
  type LineOf,
  pathOf,
  type ResponseTo,
  type VerbRequest,
} from '../admin/verb-requests.ts';
import { serverNameOf } from './cluster-server-name.ts';
import { hostApiPort } from './host-ports.ts';

const connectTimeoutMs = 4_000;
const handshakeTimeoutMs = 1_000;
/** Of a response, or a line of a stream: a worker must not fill a server's memory. */
const responseBytesMax = 16 * 2 ** 20;
/** Below the five seconds after which the host closes an idle connection. */
const idleMaxMs = 3_000;
const connectionsMax = 48;

type Body = AsyncIterable<Uint8Array>;

/** Another host of the cluster, as a server reaches it. Connections are reused, since probes send many requests a second; idle ones keep no process alive. */
export class OtherHost implements RemoteHost {
  readonly node: string;
  readonly address: string;
  readonly isServer: boolean;
  private readonly agent = new Agent({ keepAlive: true, timeout: idleMaxMs, maxSockets: connectionsMax });

  constructor({ node, address, isServer }: RemoteHost, connect: RemoteLauncher['connect']) {
    this.node = node;
    this.address = address;
    this.isServer = isServer;
    this.agent.createConnection = (_, done) =>
      void connect().then(
        // An abort just after a response reaches the socket when no request listens for its errors.
        (socket) =>
          done?.(
            null,
            socket.on('error', () => undefined),
          ),
        (error: Error) => done?.(error, undefined as never),
      );
  }

  /** The name of one of its instances in the whole cluster. Each worker has a `nats`, and none may claim a name of another host. */
  nameOf(instance: string): string {
    const isUnique = this.isServer && /-\d+$/.test(instance);
    return isUnique || instance.endsWith(`-${this.node}`) ? instance : `${instance}-${this.node}`;
  }

  /** Throws as `askAdmin` does. Without a timeout, TCP keepalive notices a dead host. */
  async ask<const R extends VerbRequest>(asked: R, timeoutMs?: number, body?: Body): Promise<ResponseTo<R>> {
    const signal = timeoutMs === undefined ? undefined : AbortSignal.timeout(timeoutMs);
    try {
      return JSON.parse(await readBody(await this.send(asked, signal, body), responseBytesMax));
    } catch (error) {
      throw signal?.aborted ? new AdminTimeoutError(timeoutMs ?? 0) : this.explained(error);
    }
  }

  /** Whether its kernel accepts connections for the launcher, which it does for a frozen one too. */
  isUp(): Promise<boolean> {
    return acceptsConnections(hostApiPort, this.address, handshakeTimeoutMs);
  }

  /** The lines of an `AdminStream`. Throws `AdminError`, and `NotRunningError` where it breaks off. */
  async *follow<const R extends VerbRequest>(asked: R, signal?: AbortSignal): AsyncGenerator<LineOf<R>> {
    try {
      yield* linesOf<LineOf<R>>(await this.send(asked, signal), responseBytesMax);
    } catch (error) {
      throw this.explained(error);
    }
  }

  private async send(asked: VerbRequest, signal?: AbortSignal, body?: Body): Promise<IncomingMessage> {
    const outgoing = request({ agent: this.agent, host: this.address, path: pathOf(asked), method: 'POST', signal });
    const incoming = await new Promise<IncomingMessage>((resolve, reject) => {
      outgoing.on('response', resolve).on('error', reject);
      if (body) pipeline(body, outgoing).catch(reject);
      else outgoing.end();
    });
    // The host may respond without reading the body.
    if (body) incoming.once('end', () => outgoing.destroy());
    if (incoming.statusCode === 200) return incoming;
    throw failureOf(asked, incoming.statusCode, JSON.parse(await readBody(incoming, responseBytesMax)).error);
  }

  private explained(cause: unknown): Error {
    if (cause instanceof NotRunningError) return cause;
    if (cause instanceof AdminError) return Object.assign(cause, { message: `${this.node}: ${plain(cause.message)}` });
    return new NotRunningError(`the connection to ${this.node} failed: ${plain(errorMessage(cause))}`, { cause });
  }
}

export interface RemoteHost {
  readonly node: string;
  readonly address: string;
  readonly isServer: boolean;
  /** A server of another cluster then refuses the requests. Workers belong to no cluster ID. */
  readonly clusterId?: string | undefined;
}

/** The launcher of another host, for `askAdmin` and `followAdmin`. `authority` is the cluster's CA. */
export function remoteLauncher(
  { node, address, isServer, clusterId }: RemoteHost,
  authority: string,
  admin?: KeyPair,
): RemoteLauncher {
  const name = `${node} (${address}:${hostApiPort})`;
  return {
    name,
    async connect() {
      const socket = connect({
        host: address,
        port: hostApiPort,
        servername: isServer ? serverNameOf(clusterId) : undefined,
        ca: authority,
        cert: admin?.certificate,
        key: admin?.key,
        // Workers get certificates for addresses only, so none can pass for a server.
        checkServerIdentity: (_, certificate) =>
          isServer ? checkServerIdentity('kubernetes', certificate) : checkWorker(node, certificate),
      }).setKeepAlive(true, connectTimeoutMs);
      const signal = AbortSignal.timeout(connectTimeoutMs);
      try {
        await once(socket, 'secureConnect', { signal });
        return asNewConnection(socket);
      } catch (cause) {
        socket.destroy();
        const reason = signal.aborted ? 'timeout' : reasonOf(cause);
        throw new NotRunningError(`cannot reach ${name}: ${reason}`, { cause });
      }
    },
  };
}

function reasonOf(error: unknown): string {
  const { code = '' } = error as NodeJS.ErrnoException;
  return ['SELF_SIGNED_CERT_IN_CHAIN', 'UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'CERT_SIGNATURE_FAILURE'].includes(code)
    ? `it runs a cluster with another CA, as after orrery up in a new data directory (${errorMessage(error)})`
    : errorMessage(error);
}

/** By name, because a worker may write any address into its Node, also that of another host. */
function checkWorker(node: string, certificate: PeerCertificate): Error | undefined {
  if (certificate.subject?.CN === `system:node:${node}`) return undefined;
  if (checkServerIdentity('kubernetes', certificate)) return new Error('another host has its address');
  return new Error('it runs a server of another cluster with the same CA, such as the original of a restored one');
}
