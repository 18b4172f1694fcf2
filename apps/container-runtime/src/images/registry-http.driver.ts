import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { backoffDelay, connectIn, type Host, type Milliseconds, SystemTimers, systemRandom } from '@orrery/runtime';
import { HttpConnections, hostOf, isLoopback, portOf } from '@orrery/runtime/http';

const redirectsMax = 10;
/** Manifests and tokens. */
const documentBytesMax = 4 * 1024 * 1024;
/** As containerd has it. */
const attemptsDefault = 5;
const backoffBase: Milliseconds = 200;
/** A longer `Retry-After` fails the pull, and the kubelet's backoff takes over. */
const retryAfterMax: Milliseconds = 10_000;
const idleTimeout: Milliseconds = 4_000;
const tlsProbeTimeout: Milliseconds = 10_000;
const transientStatuses: ReadonlySet<number> = new Set([408, 429, 500, 502, 503, 504]);
const transientCodes: ReadonlySet<string> = new Set(['ECONNRESET', 'EPIPE', 'ETIMEDOUT', 'EAI_AGAIN']);
const unknownIssuerCodes = /^(UNABLE_TO_(GET_ISSUER_CERT|VERIFY_LEAF)|(DEPTH_ZERO_)?SELF_SIGNED_CERT)/;

export interface RegistryRequest {
  /** Default GET, or POST with a `form`. */
  readonly method?: 'GET' | 'HEAD';
  readonly headers: Readonly<Record<string, string>>;
  readonly form?: URLSearchParams;
  /** The `Authorization` header by origin: after a redirect, no host gets another one's. */
  readonly authorizations?: ReadonlyMap<string, string>;
  /** Servers on loopback may have any certificate. */
  readonly trustsLoopback?: boolean;
  /** Default 5. */
  readonly attemptsMax?: number;
  readonly signal?: AbortSignal;
}

/** `origin`: who sent it, after all redirects. */
export type RegistryResponse = IncomingMessage & { readonly origin: string };

/** What retries wait with. */
export type RetryHost = Pick<Host, 'random'> & { readonly timers: Pick<Host['timers'], 'sleep'> };

/** HTTP as registries need it: with redirects, retries and a timeout for silence. */
export class RegistryHttp {
  private readonly connections: HttpConnections;

  /** `nodeNetwork`: file of the node's network namespace, where that is not the machine's. */
  constructor(
    private readonly silenceMax: Milliseconds,
    environment: NodeJS.ProcessEnv,
    private readonly nodeNetwork?: string,
    private readonly host: RetryHost = { timers: new SystemTimers(), random: systemRandom },
  ) {
    this.connections = new HttpConnections({ environment, keepAlive: true, timeout: idleTimeout });
  }

  /** Retries after a broken connection and after a transient status, whose last response it returns. */
  async send(url: URL, request: RegistryRequest): Promise<RegistryResponse> {
    for (let attempt = 1; ; attempt++) {
      const isLast = attempt >= (request.attemptsMax ?? attemptsDefault);
      const response = await this.follow(url, request).catch((error: NodeJS.ErrnoException) => {
        if (isLast || !transientCodes.has(error.code ?? '')) throw error;
      });
      const retryAfter = Number(response?.headers['retry-after']) * 1000 || 0;
      if (response && (isLast || !isTransient(response) || retryAfter > retryAfterMax)) return response;
      response?.destroy();
      await this.backOff(attempt, retryAfter);
    }
  }

  /** Waits after the failure of that attempt, counted from 1. */
  backOff(attempt: number, atLeast: Milliseconds = 0): Promise<void> {
    const { timers, random } = this.host;
    return timers.sleep(
      Math.max(
        atLeast,
        backoffDelay({ initialMs: backoffBase, maxMs: Infinity }, attempt - 1) * (0.5 + random.next() / 2),
      ),
    );
  }

  /** Whether the server at that host on loopback responds over TLS, with whatever certificate. */
  async speaksTls(host: string, signal?: AbortSignal): Promise<boolean> {
    const probe = { method: 'HEAD', headers: {}, trustsLoopback: true, signal } as const;
    const timeout = Math.min(tlsProbeTimeout, this.silenceMax);
    return this.sendOnce(new URL(`https://${host}/v2/`), probe, timeout).then(
      (response) => Boolean(response.resume()),
      () => false,
    );
  }

  private async follow(first: URL, request: RegistryRequest): Promise<RegistryResponse> {
    for (let url = first, count = 0; count <= redirectsMax; count++) {
      const response = await this.sendOnce(url, request, this.silenceMax);
      const { statusCode = 0, headers } = response;
      if (request.form || !headers.location || statusCode < 300 || statusCode > 399)
        return Object.assign(response, { origin: url.origin });
      discard(response);
      url = new URL(headers.location, url);
    }
    throw new Error(`stopped after ${redirectsMax} redirects`);
  }

  private async sendOnce(url: URL, given: RegistryRequest, timeout: Milliseconds): Promise<IncomingMessage> {
    const { form, method = form ? 'POST' : 'GET', headers, authorizations, trustsLoopback, signal } = given;
    signal?.throwIfAborted();
    const authorization = authorizations?.get(url.origin);
    const isLocal = isLoopback(url.hostname);
    return new Promise((resolve, reject) => {
      let received: IncomingMessage | undefined;
      const request = this.connections.request(url, {
        method,
        headers: { 'user-agent': 'orrery', ...headers, ...(authorization && { authorization }) },
        timeout,
        signal,
        ...(isLocal && trustsLoopback && { rejectUnauthorized: false }),
        ...(isLocal && { dial: () => this.connectOnNode(url) }),
      });
      request.on('response', (response) => {
        received = response;
        resolve(response);
      });
      request.on('timeout', () => (received ?? request).destroy(new Error(`no progress in ${timeout / 1000}s`)));
      request.on('error', reject).end(form?.toString());
    });
  }

  /** `localhost` is first the node, where a pod with `hostNetwork` may be the registry, and then the machine. */
  private async connectOnNode(url: URL): Promise<Socket | undefined> {
    if (!this.nodeNetwork) return undefined;
    return connectIn(this.nodeNetwork, hostOf(url), portOf(url), this.silenceMax).catch(() => undefined);
  }
}

/** The same request may succeed a little later. */
export function isTransient({ statusCode = 0 }: IncomingMessage): boolean {
  return transientStatuses.has(statusCode);
}

/** Keeps the connection for the next request where the response has arrived whole. */
export function discard(response: IncomingMessage): void {
  if (response.complete) response.resume();
  else response.destroy();
}

export async function readDocument(body: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of body) {
    size += chunk.length;
    if (size > documentBytesMax) throw new Error(`the response is longer than ${documentBytesMax} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/** The status of a failed request, with what the registry says about it: `429 Too Many Requests - Server message: toomanyrequests: …`. */
export async function statusText(response: IncomingMessage): Promise<string> {
  const message = await readDocument(response)
    .then((body) => serverMessage(JSON.parse(body.toString())))
    // A page of a gateway, or none at all.
    .catch(() => '');
  return `${response.statusCode} ${response.statusMessage}${message && ` - Server message: ${message}`}`;
}

/** `details` is what Docker's token service has. */
function serverMessage({
  errors = [],
  details,
}: {
  errors?: { code?: string; message?: string }[];
  details?: string;
}): string {
  const texts = errors.map(({ code, message }) => [code?.toLowerCase(), message].filter(Boolean).join(': '));
  return (texts.join('; ') || (details ?? '')).replace(/\p{Cc}+/gu, ' ').slice(0, 1_000);
}

/** A connection that failed at several addresses has only a code. */
export function causeOf(error: unknown): string {
  const { message, code } = error as NodeJS.ErrnoException;
  if (unknownIssuerCodes.test(code ?? ''))
    return `${message}; if you trust the CA of this registry or of your proxy, name its file in NODE_EXTRA_CA_CERTS, and restart the cluster`;
  return message || code || String(error);
}
