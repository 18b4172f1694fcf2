import type { ConnectionOptions, NatsConnection } from '@nats-io/nats-core';
import { connect } from '@nats-io/transport-node';
import { Backoff, type Clock, errorMessage, type Milliseconds, type Random } from '@orrery/runtime';
import { BrokerTlsError, BrokerUnreachableError } from '../bus-errors.ts';
import { natsAuthenticator } from './nats-auth.driver.ts';
import type { NatsBusOptions } from './nats-bus.ts';
import { natsTlsOptions } from './nats-tls.driver.ts';

const CONNECT_TIMEOUT_MS = 30_000;
const BACKOFF = { initialMs: 40, maxMs: 500 };

/** With several servers, one that is silent is left soon: after two pings in a second and a half, or one attempt to connect. */
const AMONG_SEVERAL = { noRandomize: true, pingInterval: 750, maxPingOut: 2, timeout: 5_000 };

/** A frozen server accepts the connection and then says nothing, while the client's requests wait. */
const RECONNECT_TIMEOUT_MS = 2_000;

export type DialOptions = Omit<NatsBusOptions, 'ids' | 'sharesConsumer' | 'requestsSyncs'>;

/** Connects to the first server that answers. From then on the connection renews itself, with any of them, for ever, with backoff. */
export async function dial(options: DialOptions): Promise<NatsConnection> {
  const { servers, user, timers, clock, random } = options;
  // The library itself does not look at schemes.
  const isTlsWanted = options.tls !== undefined || servers.some((server) => server.startsWith('tls://'));
  const tls = isTlsWanted && { tls: natsTlsOptions(options.tls ?? {}, servers) };
  const withPassword = () => {
    const { login = user, password } = options.currentLogin?.() ?? options;
    return { user: login, pass: password };
  };
  const authenticator = options.auth ? natsAuthenticator(options.auth) : withPassword;
  const waitMax = options.connectTimeoutMs ?? CONNECT_TIMEOUT_MS;
  const start = clock.monotonic();
  const backoff = new Backoff(BACKOFF, random);
  let isReported = false;
  const report = (reason: string): void => {
    if (!isReported) options.logger.warn('broker unreachable, retrying', { servers, reason, timeoutMs: waitMax });
    isReported = true;
  };
  for (;;) {
    // Where packets are dropped or the server is frozen, an attempt fails only after 20 seconds.
    const silence = timers.after(RECONNECT_TIMEOUT_MS, () => report('no response'));
    try {
      const connection = await connect({
        servers: [...servers],
        authenticator,
        name: user,
        maxReconnectAttempts: -1,
        reconnectDelayHandler: reconnectDelays(clock, random),
        ignoreAuthErrorAbort: true,
        noAsyncTraces: true,
        pingInterval: 10_000,
        ...(servers.length > 1 && AMONG_SEVERAL),
        ...tls,
        reconnect: false,
      });
      // Not before: while the library may connect again, it keeps to itself for 20 seconds that the broker has refused a certificate.
      const { options: inForce } = connection as NatsConnection & { options: ConnectionOptions };
      inForce.reconnect = true;
      if (servers.length > 1) {
        inForce.timeout = RECONNECT_TIMEOUT_MS;
        putCurrentServerLast(connection);
      }
      if (isReported) options.logger.info('broker found', { server: connection.getServer() });
      return connection;
    } catch (error) {
      if (isRefusal(error)) throw error;
      const problem = tlsProblemIn(error);
      if (problem !== undefined) throw new BrokerTlsError(servers, problem, { cause: error });
      const waited = clock.monotonic() - start;
      if (waited >= waitMax) throw new BrokerUnreachableError(servers, Math.round(waited), { cause: error });
      report(errorMessage(error));
    } finally {
      silence.cancel();
    }
    await timers.sleep(backoff.next());
  }
}

/** The library's first reconnect would go to the server that it has just left, which may be frozen or cut off. Later ones go to the next. */
function putCurrentServerLast(connection: NatsConnection): void {
  const current = connection.getServer();
  const others = connection.getServers().filter(({ listen }) => listen !== current);
  connection.setServers([...others.map(({ listen }) => listen), current]);
}

/** By its name: the transport may have a copy of the library of its own, whose classes are others. */
export function isRefusal(error: unknown): boolean {
  return error instanceof Error && error.name === 'AuthorizationError';
}

/** Codes of TLS, of checked certificates, and of files that cannot be read. A broker that is away has others, and time helps. */
const tlsCodes = /^(ERR_(TLS|SSL|OSSL)_|CERT_|UNABLE_TO_|SELF_SIGNED_|DEPTH_ZERO_|INVALID_|ENOENT|EACCES|EISDIR)/;

/** What is wrong with the certificates of either side, in words. */
function tlsProblemIn(error: unknown): string | undefined {
  const { code = '', message } = ((error as Error | undefined)?.cause ?? error ?? {}) as NodeJS.ErrnoException;
  if (!tlsCodes.test(code)) return undefined;
  if (!code.includes('_ALERT_')) return message;
  return 'it refuses this client, whose certificate is missing, has expired or is from another authority; its log says which';
}

/** The library does not say when an outage begins: the backoff starts over when no delay was needed for a while. */
function reconnectDelays(clock: Clock, random: Random): () => Milliseconds {
  const backoff = new Backoff(BACKOFF, random);
  let lastAt = clock.monotonic();
  return () => {
    if (clock.monotonic() - lastAt > 4 * BACKOFF.maxMs) backoff.reset();
    lastAt = clock.monotonic();
    return backoff.next();
  };
}
