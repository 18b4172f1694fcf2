import { once } from 'node:events';
import http, { type ClientRequest, type OutgoingHttpHeaders } from 'node:http';
import https from 'node:https';
import net, { type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import tls from 'node:tls';
import { urlToHttpOptions } from 'node:url';
import type { Milliseconds } from '../time/clock.ts';
import { goClientOptions } from './go-limits.ts';
import { loopbackDial } from './host-loopback.ts';
import { asNewConnection } from './new-connection.ts';
import { ProxyError, type ProxyRules, proxyFromEnvironment } from './proxy-rules.ts';
import { openTunnel, proxyAuthorization } from './proxy-tunnel.ts';
import { systemCas } from './system-cas.ts';
import { hostOf, isSocks, portOf } from './url-address.ts';

/** For each address of a name but the last. Node then drops the attempt, and its own 250 ms are less than the round trip to a far server. */
const addressTimeout: Milliseconds = 4_000;
/** From connecting to a proxy until its tunnel is open. */
const tunnelTimeout: Milliseconds = 30_000;

export interface HttpConnectionsOptions
  extends Pick<http.AgentOptions, 'keepAlive' | 'maxSockets' | 'maxFreeSockets' | 'timeout'> {
  /** Names proxies and CAs. Default: this process' own. */
  readonly environment?: NodeJS.ProcessEnv;
}

export interface OutgoingOptions extends https.RequestOptions {
  readonly headers?: OutgoingHttpHeaders;
  /** In place of the environment's choice, also for loopback. `false`: no proxy. */
  readonly proxy?: URL | false;
  /** Makes the TCP connection of a request that takes no proxy. Where it resolves with nothing, the usual one is made. */
  readonly dial?: () => Promise<Socket | undefined>;
}

type ConnectOptions = tls.ConnectionOptions & Pick<OutgoingOptions, 'dial'> & { readonly proxyHref?: string };
type Connected = (error: Error | null, socket: Duplex) => void;

/**
 * HTTP/1.1 requests to servers outside the cluster, made as a Go program makes them on every supported Node: through the proxy that the environment
 * names, and trusting the system's CAs where a request has no `ca`.
 */
export class HttpConnections {
  /** For HTTPS requests that are not made by `request`: it knows the system's CAs, but no proxy. */
  readonly secureAgent: https.Agent;
  readonly plainAgent: http.Agent;
  private readonly environment: NodeJS.ProcessEnv;
  private readonly proxyFor: ProxyRules;
  /** Connections to proxies whose tunnel is not open yet. */
  private readonly opening = new Set<Socket>();
  private trust: { readonly ca: string[]; readonly context: tls.SecureContext } | undefined;

  constructor({ environment = process.env, ...pool }: HttpConnectionsOptions = {}) {
    this.environment = environment;
    this.proxyFor = proxyFromEnvironment(environment);
    const options = { ...pool, autoSelectFamilyAttemptTimeout: addressTimeout };
    this.plainAgent = new http.Agent(options);
    this.secureAgent = new https.Agent(options);
    const connectTls = this.secureAgent.createConnection.bind(this.secureAgent);
    connectBy(this.plainAgent, (given) => given.socket ?? net.connect(given as net.NetConnectOpts));
    connectBy(this.secureAgent, (given) => connectTls(this.verifying(given) as https.RequestOptions) as Duplex);
  }

  /** Begins a request. Until its tunnel through a proxy is open, only `signal` cancels it at once. Throws `ProxyError` for an invalid proxy. */
  request(url: URL, { proxy = this.proxyFor(url), ...options }: OutgoingOptions): ClientRequest {
    const isPlain = url.protocol === 'http:';
    if (proxy && isPlain && !isSocks(proxy)) return this.requestFromProxy(url, proxy, options);
    const tunnel = proxy && { proxyHref: proxy.href, dial: () => this.tunnel(proxy, url, options) };
    const agent = isPlain ? this.plainAgent : this.secureAgent;
    const loopback = loopbackDial(url, false);
    const viaHost = loopback && { dial: async () => (await options.dial?.()) ?? loopback() };
    return (isPlain ? http : https).request(url, { ...goClientOptions, ...options, ...viaHost, ...tunnel, agent });
  }

  /** Ends all connections, also those in use. */
  close(): void {
    for (const socket of this.opening) socket.destroy(new Error('the client was closed'));
    this.plainAgent.destroy();
    this.secureAgent.destroy();
  }

  /** Plain HTTP needs no tunnel: the proxy gets the whole URL. */
  private requestFromProxy(
    url: URL,
    proxy: URL,
    { method, signal, timeout, ...options }: OutgoingOptions,
  ): ClientRequest {
    return this.request(new URL(proxy.origin), {
      proxy: false,
      dial: loopbackDial(proxy, true),
      method,
      signal,
      timeout,
      auth: options.auth ?? urlToHttpOptions(url).auth,
      path: `${url.origin}${options.path ?? `${url.pathname}${url.search}`}`,
      headers: { host: url.host, ...options.headers, ...proxyAuthorization(proxy) },
      servername: hostOf(proxy),
    });
  }

  private async tunnel(proxy: URL, target: URL, { signal, ca, rejectUnauthorized }: OutgoingOptions): Promise<Socket> {
    const address = { host: hostOf(proxy), port: portOf(proxy), autoSelectFamilyAttemptTimeout: addressTimeout };
    const isSecure = proxy.protocol === 'https:';
    // Go checks the proxy's certificate as it checks the server's.
    const trusted = isSecure && ca ? { ca: [...this.trusted().ca, ca].flat() } : {};
    const insecure = rejectUnauthorized === false && { rejectUnauthorized };
    const viaHost = loopbackDial(proxy, true);
    const opened =
      viaHost &&
      (await viaHost().catch(({ message }: Error) =>
        Promise.reject(new ProxyError(`proxy ${proxy.protocol}//${proxy.host}: ${message}`)),
      ));
    const socket = isSecure
      ? tls.connect(this.verifying({ ...address, socket: opened, ...trusted, servername: address.host, ...insecure }))
      : (opened ?? net.connect(address));
    const timer = setTimeout(() => socket.destroy(new Error('i/o timeout')), tunnelTimeout);
    const cancel = () => socket.destroy(new Error('canceled', { cause: signal?.reason }));
    this.opening.add(socket.setNoDelay().on('error', () => socket.destroy()));
    signal?.addEventListener('abort', cancel);
    if (signal?.aborted) cancel();
    try {
      if (socket !== opened) await once(socket, isSecure ? 'secureConnect' : 'connect');
      await openTunnel(socket, proxy, target);
      return socket;
    } catch (error) {
      socket.destroy();
      // Not the `cause`, which is logged: a SOCKS error holds the password.
      const { message, code } = error as NodeJS.ErrnoException;
      throw new ProxyError(`proxy ${proxy.protocol}//${proxy.host}: ${message || code}`);
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener('abort', cancel);
      this.opening.delete(socket);
    }
  }

  private verifying(options: ConnectOptions): ConnectOptions {
    const { ca, cert, rejectUnauthorized, servername = '' } = options;
    const verifying = { ...options };
    // SNI takes no IP address, but a certificate may be for one.
    if (net.isIP(servername) !== 0) {
      verifying.servername = '';
      verifying.checkServerIdentity = (_, certificate) => tls.checkServerIdentity(servername, certificate);
    }
    if (ca || rejectUnauthorized === false) return verifying;
    const system = this.trusted();
    return {
      ...verifying,
      ...(cert ? { ca: system.ca, allowPartialTrustChain: true } : { secureContext: system.context }),
    };
  }

  /** Read at the first use: parsing them takes longer than a handshake. Go trusts each certificate of the store, be it a root or not. */
  private trusted(): { readonly ca: string[]; readonly context: tls.SecureContext } {
    if (this.trust) return this.trust;
    const ca = systemCas(this.environment);
    this.trust = { ca, context: tls.createSecureContext({ ca, allowPartialTrustChain: true }) };
    return this.trust;
  }
}

/** Has `agent` make its connections by `connect`, on top of what a request's `dial` gives. Connections through different proxies are kept apart. */
function connectBy(agent: http.Agent, connect: (options: ConnectOptions) => Duplex): void {
  const nameOf = agent.getName.bind(agent);
  const dialing = async ({ dial, ...options }: ConnectOptions) => connect({ ...options, socket: await dial?.() });
  Object.assign(agent, {
    getName: (options: ConnectOptions & http.ClientRequestArgs) => `${nameOf(options)} ${options.proxyHref ?? ''}`,
    createConnection(options: ConnectOptions, done: Connected): Duplex | undefined {
      if (!options.dial) return connect(options);
      dialing(options).then(
        (socket) => done(null, asNewConnection(socket as Socket).setTimeout(options.timeout ?? 0)),
        done as (error: Error) => void,
      );
      return undefined;
    },
  });
}
