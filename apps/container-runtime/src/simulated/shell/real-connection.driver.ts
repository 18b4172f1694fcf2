import { once } from 'node:events';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { isIP, type Socket } from 'node:net';
import { addAbortSignal, type Duplex, Readable } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import type { Milliseconds } from '@orrery/runtime';
import { asNewConnection } from '@orrery/runtime/http';
import { bodyBytesMax, type Exchange, type Phase, type RealRequest, type ResponseHead } from './http-exchange.ts';

type Dial = (signal: AbortSignal) => Promise<Duplex>;

/** Node's timers overflow beyond it. */
const timeoutMsMax = 2 ** 31 - 1;

/** Sends one HTTP/1.1 request on a connection of its own. Never rejects. */
export async function exchange(dial: Dial, request: RealRequest, killed: AbortSignal): Promise<Exchange> {
  const startedAt = performance.now();
  const over = new AbortController();
  const signal = AbortSignal.any([killed, over.signal]);
  const { connect, idle, total } = request.timeouts;
  const timers = [connect, idle, total].map((timeout) => abortAfter(timeout, over));
  const [connectTimer, idleTimer] = timers;
  const chunks: Buffer[] = [];
  let phase: Phase = 'connect';
  let head: ResponseHead | undefined;
  const received = () => ({ head, body: Buffer.concat(chunks), took: performance.now() - startedAt });
  try {
    let socket = closedBy(signal, await dial(signal));
    if (request.url.protocol === 'https:') {
      phase = 'handshake';
      const { insecure, ...keys } = request.tls;
      const host = request.url.hostname;
      const names = { host, ...(isIP(host) === 0 && { servername: host }) };
      const secure = closedBy(signal, connectTls({ socket, ...names, ...keys, rejectUnauthorized: false }));
      await once(secure, 'secureConnect', { signal });
      phase = 'verify';
      if (!insecure && !secure.authorized) throw new Error(`${secure.authorizationError}`);
      socket = asNewConnection(secure);
    }
    clearTimeout(connectTimer);
    phase = 'response';
    const response = await send(socket, request, signal);
    head = headOf(response);
    phase = 'body';
    let size = 0;
    for await (const chunk of response) {
      idleTimer?.refresh();
      size += chunk.length;
      if (size > bodyBytesMax) return { ...received(), failure: { phase, kind: 'tooLarge', message: '' } };
      chunks.push(chunk);
    }
    return received();
  } catch (error) {
    const { code = '', message, syscall } = error as NodeJS.ErrnoException;
    const isClosed = code === 'ECONNRESET' && syscall === undefined;
    const kind = signal.aborted ? 'timeout' : isClosed ? 'closed' : code.startsWith('HPE_') ? 'malformed' : 'error';
    return { ...received(), failure: { phase, kind, message: message.trim() } };
  } finally {
    for (const timer of timers) clearTimeout(timer);
    // Node crashes if the socket below a TLS socket is destroyed while that one reports a handshake error.
    setImmediate(() => over.abort());
  }
}

function send(socket: Duplex, { method, path, headers, body }: RealRequest, signal: AbortSignal) {
  return new Promise<IncomingMessage>((resolve, reject) => {
    const request = httpRequest({ method, path, signal, setHost: false, createConnection: () => socket as Socket });
    // Node adds these unless they are removed.
    for (const name of ['Connection', 'Content-Length', 'Transfer-Encoding']) request.removeHeader(name);
    for (const [name, value] of headers) request.appendHeader(name, Buffer.from(value).toString('latin1'));
    request.on('response', resolve).on('error', reject);
    request.on('close', () => reject(new Error('the server switched protocols'))).end(body);
  });
}

function headOf({ httpVersion, statusCode = 0, statusMessage, rawHeaders }: IncomingMessage): ResponseHead {
  return {
    status: statusCode,
    statusLine: `HTTP/${httpVersion} ${statusCode} ${statusMessage}`,
    headers: rawHeaders.flatMap((name, at) => (at % 2 === 0 ? [[name, rawHeaders[at + 1] ?? ''] as const] : [])),
  };
}

/**
 * Connects, sends `input` and half-closes. Resolves with what the peer sends until it closes or is silent for `idle`, or with
 * `undefined` where no connection was made. Without `input` it disconnects at once.
 */
export async function converse(
  dial: Dial,
  input: AsyncIterable<Uint8Array> | readonly Uint8Array[] | undefined,
  idle: Milliseconds | undefined,
  killed: AbortSignal,
): Promise<AsyncIterator<Uint8Array> | undefined> {
  const over = new AbortController();
  const signal = AbortSignal.any([killed, over.signal]);
  const timer = abortAfter(idle, over);
  const socket = await dial(signal).catch(() => clearTimeout(timer));
  if (!socket) return undefined;
  closedBy(signal, socket).on('close', () => clearTimeout(timer));
  if (input)
    Readable.from(input)
      .on('error', () => over.abort())
      .pipe(socket);
  else socket.destroy();
  const chunks = socket[Symbol.asyncIterator]();
  return {
    next() {
      timer?.refresh();
      return chunks.next().catch(() => ({ done: true, value: undefined }));
    },
  };
}

/** The stream's reader gets its errors; one that comes later concerns nobody. */
function closedBy<Stream extends Duplex>(signal: AbortSignal, stream: Stream): Stream {
  return addAbortSignal(signal, stream).on('error', () => {});
}

function abortAfter(timeout: Milliseconds | undefined, controller: AbortController): NodeJS.Timeout | undefined {
  return timeout === undefined ? undefined : setTimeout(() => controller.abort(), Math.min(timeout, timeoutMsMax));
}
