import http from 'node:http';
import http2 from 'node:http2';
import type { Socket } from 'node:net';
import type { Writable } from 'node:stream';
import type { Milliseconds, Timers } from '@orrery/runtime';
import { goClientOptions, goHttp2Options, withAllHeaders } from '@orrery/runtime/http';
import type { Endpoint } from '../references/endpoint-pools.ts';
import { type Headers, withLengthLast, withRepeated } from '../routing/headers.ts';
import { BackendSocket } from './backend-socket.driver.ts';
import type { Call } from './call.ts';
import { isRead, ReadClient } from './read-client.driver.ts';

/** Of all headers of a request or a response, as HTTP/2 has it by default. Cookies and tokens outgrow Node's 16 KiB. */
export const headerBytesMax = 64 * 1024;
/** The address of a pod that is gone may not answer at all. */
const connectTime: Milliseconds = 3_000;
/** Under the five seconds after which many servers close an idle connection, perhaps just as a request is sent. */
const sharedIdleTime: Milliseconds = 4_000;
/** An endpoint that ignores `Expect` gets the body after this time, as from Go's client. */
const continueTime: Milliseconds = 1_000;

/** Connections to endpoints, kept for further requests. Calls answer a function that gives them up. */
export class BackendConnections {
  private readonly agent: http.Agent;
  private readonly reads: ReadClient | undefined;
  private readonly sessions = new Map<string, http2.ClientHttp2Session>();
  private readonly sockets = new Set<Socket>();

  /** An `idleTime` of 0 keeps them until `close`, and sends all methods over the same ones. */
  constructor(
    private readonly timers: Timers,
    private readonly idleTime = sharedIdleTime,
  ) {
    this.agent = new http.Agent({ keepAlive: true, timeout: idleTime });
    this.agent.createConnection = ({ host, port }) => this.connect({ host, port } as Endpoint);
    if (idleTime === 0) return;
    this.reads = new ReadClient({
      idleTime,
      headerBytesMax,
      connect: (endpoint) => this.connect(endpoint),
      sendLeniently: (endpoint, call) => this.withNode(endpoint, call),
    });
  }

  http1(endpoint: Endpoint, call: Call): () => void {
    return this.reads && isRead(call) ? this.reads.send(endpoint, call) : this.withNode(endpoint, call);
  }

  private withNode({ host, port }: Endpoint, call: Call): () => void {
    const { method, target: path, body } = call;
    const isChunked = body !== undefined && call.headers['content-length'] === undefined;
    const headers = isChunked ? { ...call.headers, 'transfer-encoding': 'chunked' } : call.headers;
    const request = http.request({
      agent: this.agent,
      host,
      port,
      method,
      path,
      headers: withLengthLast(headers),
      // Clients never see the endpoint's framing: it is made anew.
      ...goClientOptions,
      maxHeaderSize: headerBytesMax,
    });
    withAllHeaders(request);
    let isSent = false;
    const send = () => {
      isSent = true;
      this.sendBody(call, request);
    };
    request.on('socket', (socket) => (socket.connecting ? socket.once('connect', send) : send()));
    request.on('error', (error) => call.onFailure(error, isSent));
    request.on('response', (answer) => {
      answer.on('error', (error) => call.onFailure(error, true));
      const received = withRepeated(answer.headers, answer.rawHeaders);
      // RFC 9112, section 6.3: the coding wins, and a proxy removes the length.
      if (received['transfer-encoding'] !== undefined) delete received['content-length'];
      call.onAnswer({ status: answer.statusCode ?? 502, headers: received, body: answer });
      answer.on('data', call.onData).on('end', () => call.onEnd(withRepeated(answer.trailers, answer.rawTrailers)));
    });
    request.on('upgrade', (answer, socket, rest) => {
      socket.unshift(rest);
      call.onUpgrade(withRepeated(answer.headers, answer.rawHeaders), socket);
    });
    return () => request.destroy();
  }

  http2(endpoint: Endpoint, call: Call): () => void {
    const { host, ...headers } = call.headers;
    const pseudo = { ':method': call.method, ':path': call.target, ':authority': host?.toString() || endpoint.host };
    const cancel = new AbortController();
    const stream = this.session(endpoint).request(
      { ...pseudo, ...headers, te: 'trailers' },
      { endStream: !call.body, signal: cancel.signal },
    );
    let isSent = false;
    let isAnswered = false;
    let trailers: Headers = {};
    const send = () => {
      isSent = true;
      this.sendBody(call, stream);
    };
    if (stream.pending) stream.once('ready', send);
    else send();
    stream.on('error', (error) => call.onFailure(error, isSent));
    stream.on('close', () => {
      if (!isAnswered || stream.rstCode) call.onFailure(new Error('the stream was reset'), isSent);
    });
    stream.on('trailers', (received, _flags, raw?: string[]) => {
      trailers = withRepeated(received, raw);
    });
    stream.on('response', (received, flags, raw?: string[]) => {
      isAnswered = true;
      const body = flags & http2.constants.NGHTTP2_FLAG_END_STREAM ? undefined : stream;
      call.onAnswer({ status: received[':status'] ?? 502, headers: withRepeated(received, raw), body });
      body?.on('data', call.onData).on('end', () => call.onEnd(stream.rstCode ? undefined : trailers));
      stream.resume();
    });
    return () => {
      if (!stream.destroyed) cancel.abort();
    };
  }

  close(): void {
    this.reads?.close();
    for (const socket of this.sockets) socket.destroy();
  }

  private sendBody({ body, onContinue }: Call, to: Writable): void {
    if (!body) to.end();
    else if (!onContinue) body.pipe(to);
    else {
      const send = () => {
        timer.cancel();
        to.off('continue', send).off('response', sendIfAccepted);
        onContinue();
        body.pipe(to);
      };
      // An endpoint may begin a successful response before it reads the body.
      const sendIfAccepted = (head: { statusCode?: number; ':status'?: number }) =>
        (head.statusCode ?? head[':status'] ?? 0) < 300 && send();
      const timer = this.timers.after(continueTime, send);
      to.on('continue', send)
        .prependListener('response', sendIfAccepted)
        .once('close', () => timer.cancel());
    }
  }

  private session(endpoint: Endpoint): http2.ClientHttp2Session {
    const key = `${endpoint.host} ${endpoint.port}`;
    const known = this.sessions.get(key);
    if (known && !known.closed && !known.destroyed) return known;
    const session = http2.connect('http://endpoint', {
      createConnection: () => this.connect(endpoint),
      settings: { enablePush: false },
      ...goHttp2Options,
    });
    const forget = () => this.sessions.get(key) === session && this.sessions.delete(key);
    // Streams get the session's error too, and open ones outlast its `close()`.
    session
      .on('error', forget)
      .on('close', forget)
      .setTimeout(this.idleTime, () => session.close());
    this.sessions.set(key, session);
    return session;
  }

  private connect(endpoint: Endpoint): Socket {
    const socket = new BackendSocket({ noDelay: true, keepAlive: true, keepAliveInitialDelay: 15_000 });
    // Node writes a head with `Expect` in the default encoding.
    socket.setDefaultEncoding('latin1').connect(endpoint);
    const timer = this.timers.after(connectTime, () => socket.destroy(new Error('no connection in time')));
    this.sockets.add(socket);
    socket.once('connect', () => timer.cancel());
    return socket.once('close', () => {
      timer.cancel();
      this.sockets.delete(socket);
    });
  }
}
