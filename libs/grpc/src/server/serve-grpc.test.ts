import { once } from 'node:events';
import { request as httpRequest } from 'node:http';
import * as http2 from 'node:http2';
import { connect as connectSocket, type Socket } from 'node:net';
import * as grpc from '@grpc/grpc-js';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { GrpcCode, GrpcError } from './grpc-error.ts';
import type { GrpcCall, GrpcHandlers, GrpcServer, GrpcStream } from './grpc-handlers.ts';
import { pingIntervalMs } from './http2-session.driver.ts';
import { serveGrpc } from './serve-grpc.driver.ts';

/** For clients that write their own frames; the numbers are RFC 9113's. */
const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
const FrameType = { data: 0, headers: 1, settings: 4, pushPromise: 5, ping: 6, goAway: 7, windowUpdate: 8 };
const Flag = { endStream: 1, acknowledge: 1, endHeaders: 4 };
const ErrorCode = { protocolError: 1, frameSizeError: 6, compressionError: 9, enhanceYourCalm: 11 };
const INITIAL_WINDOW_SETTING = Buffer.from([0, 4]);
const WINDOW_DEFAULT = 65_535;
const WINDOW_MAX = 2 ** 31 - 1;

const raw = (bytes: Buffer): Buffer => bytes;
const method = (name: string, stream: boolean) => ({
  path: `/test.Service/${name}`,
  requestStream: stream,
  responseStream: stream,
  requestSerialize: raw,
  requestDeserialize: raw,
  responseSerialize: raw,
  responseDeserialize: raw,
});
const TestClient = grpc.makeGenericClientConstructor(
  {
    echo: method('Echo', false),
    fail: method('Fail', false),
    repeat: method('Repeat', true),
    wait: method('Wait', false),
    nobody: method('Nobody', false),
  },
  'test.Service',
);

/** A stream that is under way, and the number of observed ends by path and code. */
let openStream: GrpcStream | undefined;
let observed: string[];
/** Settles when the handler of `Wait` or `Flood` has begun to wait for the end of its call. */
let waiting: Promise<GrpcCall>;
let isWaiting: (call: GrpcCall) => void;
let server: GrpcServer;
let client: grpc.Client & Record<string, (...args: unknown[]) => unknown>;

/** More than the system takes for a connection. */
const FLOOD = { times: 500, bytes: 60_000 };

async function untilOver(call: GrpcCall): Promise<Uint8Array> {
  isWaiting(call);
  await once(call.signal, 'abort');
  return new Uint8Array();
}

const handlers: GrpcHandlers = new Map([
  ['/test.Service/Wait', { kind: 'unary', handle: (_request, call) => untilOver(call) }],
  [
    '/test.Service/Flood',
    {
      kind: 'stream',
      handle: async (stream) => {
        openStream = stream;
        const message = Buffer.alloc(FLOOD.bytes);
        for (let n = 0; n < FLOOD.times; n++) stream.send(message);
        await untilOver(stream);
      },
    },
  ],
  ['/test.Service/Echo', { kind: 'unary', handle: async (request) => request }],
  [
    '/test.Service/Fail',
    {
      kind: 'unary',
      handle: async (request, call) => {
        const text = Buffer.from(request).toString();
        if (text === 'plain') throw new Error('no status');
        throw new GrpcError(GrpcCode.failedPrecondition, `${text} ${call.header('shade')}`);
      },
    },
  ],
  [
    '/test.Service/Repeat',
    {
      kind: 'stream',
      handle: async (stream) => {
        openStream = stream;
        for await (const message of stream.requests) {
          const times = Buffer.from(message).readUInt32BE(0);
          for (let n = 0; n < times; n++) {
            if (!stream.send(message)) await stream.drained();
          }
        }
      },
    },
  ],
]);

beforeEach(async () => {
  observed = [];
  openStream = undefined;
  waiting = new Promise((resolve) => {
    isWaiting = resolve;
  });
  // Only the interval between the server's pings is virtual.
  jest.useFakeTimers({
    doNotFake: [
      'Date',
      'hrtime',
      'performance',
      'nextTick',
      'queueMicrotask',
      'setImmediate',
      'clearImmediate',
      'setTimeout',
      'clearTimeout',
    ],
  });
  server = await serveGrpc({
    listen: '127.0.0.1:0',
    handlers,
    http: async (_method, path) =>
      path === '/health' ? { status: 200, contentType: 'text/plain', body: 'well' } : undefined,
    observe: (path, _kind, code) => observed.push(`${path} ${code}`),
    requestBytesMax: 3 * 1024 * 1024,
  });
  const insecure = grpc.credentials.createInsecure();
  const options = { 'grpc.max_receive_message_length': -1, 'grpc.max_send_message_length': -1 };
  client = new TestClient(server.address, insecure, options) as typeof client;
});
afterEach(async () => {
  client.close();
  await server.stop();
  jest.useRealTimers();
});

function call(name: string, request: Buffer, metadata = new grpc.Metadata()): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    client[name]?.(request, metadata, (error: Error | null, answer: Buffer) =>
      error ? reject(error) : resolve(answer),
    );
  });
}

/** A call of a client that leaves reading and writing to the test. */
function request(session: http2.ClientHttp2Session, name: string): http2.ClientHttp2Stream {
  return session.request({ ':method': 'POST', ':path': `/test.Service/${name}`, 'content-type': 'application/grpc' });
}

function framed(message: Buffer): Buffer {
  return Buffer.concat([Buffer.of(0), encodeUint32(message.length), message]);
}

/** Resolves when the server has read what was sent before. */
function ping(session: http2.ClientHttp2Session): Promise<void> {
  return new Promise((resolve, reject) => session.ping((error) => (error ? reject(error) : resolve())));
}

async function connected(options?: http2.ClientSessionOptions): Promise<http2.ClientHttp2Session> {
  const session = http2.connect(`http://${server.address}`, options);
  await once(session, 'remoteSettings');
  await ping(session);
  return session;
}

describe('unary calls of a gRPC client', () => {
  it.each([0, 1, 100, 16_383, 16_384, 70_000, 2_900_000])('are answered, with messages of %d bytes', async (length) => {
    const message = Buffer.alloc(length, 'm');
    expect((await call('echo', message)).equals(message)).toBe(true);
  });

  it('are answered in any number at once', async () => {
    const messages = Array.from({ length: 1_000 }, (_, n) => Buffer.from(`message ${n}`));
    expect(await Promise.all(messages.map((message) => call('echo', message)))).toEqual(messages);
  });

  it('fail with the status and text of the handler', async () => {
    const metadata = new grpc.Metadata();
    metadata.set('shade', 'light');
    await expect(call('fail', Buffer.from('100 % ü'), metadata)).rejects.toMatchObject({
      code: grpc.status.FAILED_PRECONDITION,
      details: '100 % ü light',
    });
    await expect(call('fail', Buffer.from('plain'))).rejects.toMatchObject({
      code: grpc.status.UNKNOWN,
      details: 'no status',
    });
    expect(observed).toEqual(['/test.Service/Fail 9', '/test.Service/Fail 2']);
  });

  it('of unknown methods, and with too large messages, are refused', async () => {
    await expect(call('nobody', Buffer.alloc(1))).rejects.toMatchObject({
      code: grpc.status.UNIMPLEMENTED,
      details: 'unknown method Nobody for service test.Service',
    });
    await expect(call('echo', Buffer.alloc(3 * 1024 * 1024 + 1))).rejects.toMatchObject({
      code: grpc.status.RESOURCE_EXHAUSTED,
      details: 'grpc: received message larger than max (3145729 vs. 3145728)',
    });
    expect((await call('echo', Buffer.from('still here'))).toString()).toBe('still here');
  });

  it('abort their handler when the client cancels, as it does at a deadline', async () => {
    const pending = client.wait?.(Buffer.alloc(1), () => {}) as grpc.ClientUnaryCall;
    const aborted = once((await waiting).signal, 'abort');
    pending.cancel();
    await aborted;
    expect(observed).toEqual([`/test.Service/Wait ${GrpcCode.cancelled}`]);
  });

  it('end as unavailable when the server stops', async () => {
    const failure = call('wait', Buffer.alloc(1)).catch((error: unknown) => error);
    const { signal } = await waiting;
    await server.stop();
    expect(signal.aborted).toBe(true);
    expect(await failure).toMatchObject({ code: grpc.status.UNAVAILABLE });
  });
});

describe('streams', () => {
  const times = (count: number, bytes: number): Buffer => {
    const message = Buffer.alloc(bytes, 's');
    message.writeUInt32BE(count);
    return message;
  };

  it('carry messages both ways, in order, until the client ends its side', async () => {
    const stream = client.repeat?.() as grpc.ClientDuplexStream<Buffer, Buffer>;
    const received: number[] = [];
    stream.on('data', (message: Buffer) => received.push(message.length));
    for (const bytes of [10, 20, 30]) stream.write(times(2, bytes));
    stream.end();
    const [status] = (await once(stream, 'status')) as [grpc.StatusObject];
    expect(status.code).toBe(grpc.status.OK);
    expect(received).toEqual([10, 10, 20, 20, 30, 30]);
  });

  it('hold back the handler of a client that does not read, and carry everything in the end', async () => {
    const stream = client.repeat?.() as grpc.ClientDuplexStream<Buffer, Buffer>;
    stream.write(times(400, 50_000));
    await once(stream, 'readable');
    stream.end();
    let bytes = 0;
    stream.on('data', (message: Buffer) => {
      bytes += message.length;
    });
    await once(stream, 'status');
    expect(bytes).toBe(400 * 50_000);
  });

  it('tell the handler when the client goes away', async () => {
    const stream = client.repeat?.() as grpc.ClientDuplexStream<Buffer, Buffer>;
    stream.on('error', () => {});
    stream.write(times(1, 10));
    await once(stream, 'data');
    const gone = once(openStream?.signal as AbortSignal, 'abort');
    stream.cancel();
    await gone;
    expect(openStream?.send(Buffer.alloc(1))).toBe(true);
  });

  it('end as unavailable when the server stops', async () => {
    const stream = client.repeat?.() as grpc.ClientDuplexStream<Buffer, Buffer>;
    stream.write(times(1, 10));
    await once(stream, 'data');
    const failed = once(stream, 'error');
    await server.stop();
    expect(await failed).toMatchObject([{ code: grpc.status.UNAVAILABLE }]);
  });
});

describe('one connection', () => {
  async function echoed(session: http2.ClientHttp2Session): Promise<unknown> {
    const [trailers] = await once(
      request(session, 'Echo')
        .end(framed(Buffer.alloc(1)))
        .resume(),
      'trailers',
    );
    return trailers['grpc-status'];
  }

  it('takes further calls while 30 MB wait for a stream that is not read', async () => {
    const session = await connected();
    const unread = request(session, 'Flood');
    await waiting;
    expect(await echoed(session)).toBe('0');
    expect(openStream?.send(Buffer.alloc(1))).toBe(false);
    unread.destroy();
    session.destroy();
  });

  it('holds back a client whose handler does not read', async () => {
    const session = await connected();
    const stream = request(session, 'Flood');
    const message = framed(Buffer.alloc(10_000));
    stream.write(Buffer.concat(Array.from({ length: 300 }, () => message)));
    for (let round = 0; round < 50; round++) await ping(session);
    expect(stream.writableLength).toBeGreaterThan(0);
    stream.end();
    const finished = once(stream, 'finish');
    let count = 0;
    for await (const _ of openStream?.requests ?? []) count++;
    await finished;
    expect(count).toBe(300);
    session.destroy();
  });

  it('survives the cancellation of 1,200 streams at once', async () => {
    const session = await connected();
    const streams = Array.from({ length: 1_200 }, () => request(session, 'Repeat'));
    await echoed(session);
    for (const stream of streams) stream.close(http2.constants.NGHTTP2_CANCEL);
    await Promise.all(streams.map((stream) => once(stream.resume(), 'close')));
    expect(await echoed(session)).toBe('0');
    expect([observed.length, session.closed]).toEqual([1_202, false]);
    session.close();
  });

  it('closes a stream whose handler has failed, although the client has not ended its side', async () => {
    const session = await connected();
    const stream = request(session, 'Repeat').resume();
    const [trailers, closed] = [once(stream, 'trailers'), once(stream, 'close')];
    stream.write(framed(encodeUint32(1)));
    await once(stream, 'data');
    stream.write(framed(Buffer.from('x')));
    expect((await trailers)[0]['grpc-status']).toBe(String(GrpcCode.unknown));
    await closed;
    session.close();
  });

  it('stays open while an idle client acknowledges pings', async () => {
    const session = await connected();
    for (let round = 0; round < 3; round++) {
      jest.advanceTimersByTime(pingIntervalMs);
      await once(session, 'ping');
      await ping(session);
    }
    expect(await echoed(session)).toBe('0');
    session.close();
  });
});

describe('other clients on the same port', () => {
  it('get plain HTTP/1.1', async () => {
    const [host, port] = server.address.split(':');
    const ask = async (path: string): Promise<string> => {
      const request = httpRequest({ host, port, path, agent: false }).end();
      const [response] = await once(request, 'response');
      const parts: Buffer[] = [];
      for await (const part of response) parts.push(part as Buffer);
      return `${response.statusCode} ${Buffer.concat(parts)}`;
    };
    expect(await ask('/health')).toBe('200 well');
    expect(await ask('/nothing')).toBe('404 404 page not found\n');
  });

  it('get plain HTTP/2', async () => {
    const session = http2.connect(`http://${server.address}`);
    const stream = session.request({ ':path': '/health' });
    const [headers] = await once(stream, 'response');
    const parts: Buffer[] = [];
    for await (const part of stream) parts.push(part as Buffer);
    session.close();
    expect([headers[':status'], Buffer.concat(parts).toString()]).toEqual([200, 'well']);
  });

  it('may ping for ever, as clients do that measure the connection, as long as they are sent data', async () => {
    const session = await connected({ maxOutstandingPings: 1_000 });
    const stream = request(session, 'Repeat');
    while (openStream === undefined) await ping(session);
    for (let round = 0; round < 11; round += 1) {
      const received = once(stream, 'data');
      openStream.send(Buffer.from('news'));
      await received;
      await Promise.all(Array.from({ length: 1_000 }, () => ping(session)));
    }
    expect([session.closed, stream.closed]).toEqual([false, false]);
    stream.close();
    session.close();
  });

  it('may name a URL as the authority, as etcdctl 3.4 does', async () => {
    const [host, port] = server.address.split(':');
    const socket = connectSocket(Number(port), host);
    socket.write(Buffer.concat([PREFACE, encodeFrame(FrameType.settings, 0, 0)]));
    await once(socket, 'data');
    const head = Buffer.concat([
      Buffer.of(0x83, 0x86, 0x45, ...encodeText('/test.Service/Wait'), 0x41, ...encodeText(`http://${server.address}`)),
      encodeHeaders({ 'content-type': 'application/grpc' }),
    ]);
    socket.write(encodeFrame(FrameType.settings, Flag.acknowledge, 0));
    socket.write(encodeFrame(FrameType.headers, Flag.endHeaders, 1, head));
    socket.write(encodeFrame(FrameType.data, Flag.endStream, 1, framed(Buffer.alloc(1))));
    expect((await waiting).header(':path')).toBe('/test.Service/Wait');
    socket.destroy();
  });

  it('may use padding, priorities, continuations and every printable character', async () => {
    const session = http2.connect(`http://${server.address}`, {
      paddingStrategy: http2.constants.PADDING_STRATEGY_MAX,
    });
    const shade = Array.from({ length: 95 }, (_, n) => String.fromCharCode(32 + n)).join('');
    const stream = session.request({
      ':method': 'POST',
      ':path': '/test.Service/Fail',
      'content-type': 'application/grpc',
      shade: `${shade.trim()}${'~'.repeat(20_000)}`,
    });
    let trailers: http2.IncomingHttpHeaders = {};
    stream.on('response', (headers) => {
      trailers = headers;
    });
    stream.end(Buffer.concat([Buffer.from([0, 0, 0, 0, 1]), Buffer.from('x')]));
    stream.resume();
    await once(stream, 'close');
    session.close();
    expect(decodeURIComponent(String(trailers['grpc-message']))).toBe(`x ${shade.trim()}${'~'.repeat(20_000)}`);
  });
});

describe('a client that breaks the protocol', () => {
  async function sent(...parts: Uint8Array[]): Promise<number | undefined> {
    const [host, port] = server.address.split(':');
    const socket: Socket = connectSocket(Number(port), host);
    const received: Buffer[] = [];
    socket.on('data', (chunk: Buffer) => {
      received.push(chunk);
      // After some errors Node only stops reading, and the socket is closed when a ping has had no response.
      if (goAwayCode(Buffer.concat(received)) !== undefined) jest.advanceTimersByTime(2 * pingIntervalMs);
    });
    socket.on('error', () => {});
    for (const part of parts) socket.write(part);
    // A socket that is closed with unread input is reset, which `once` would throw.
    await new Promise((resolve) => socket.on('close', resolve));
    return goAwayCode(Buffer.concat(received));
  }

  const settings = encodeFrame(FrameType.settings, 0, 0);
  it.each([
    ['a frame beyond the limit', ErrorCode.frameSizeError, encodeFrame(FrameType.data, 0, 1, Buffer.alloc(70_000))],
    ['data without headers', ErrorCode.protocolError, encodeFrame(FrameType.data, 0, 1, Buffer.alloc(7))],
    [
      'headers that cannot be decoded',
      ErrorCode.compressionError,
      encodeFrame(FrameType.headers, Flag.endHeaders, 1, Buffer.from([0xff, 0])),
    ],
    [
      'a window that grows by nothing',
      ErrorCode.protocolError,
      encodeFrame(FrameType.windowUpdate, 0, 0, Buffer.alloc(4)),
    ],
    ['a push', ErrorCode.protocolError, encodeFrame(FrameType.pushPromise, 0, 1, Buffer.alloc(4))],
    ['a ping of a wrong size', ErrorCode.frameSizeError, encodeFrame(FrameType.ping, 0, 0, Buffer.alloc(3))],
    [
      'a stream of ours',
      ErrorCode.protocolError,
      encodeFrame(FrameType.headers, Flag.endHeaders, 2, Buffer.from([0x82])),
    ],
    [
      'a frame inside a header block',
      ErrorCode.protocolError,
      Buffer.concat([
        encodeFrame(FrameType.headers, 0, 1, Buffer.from([0x82])),
        encodeFrame(FrameType.ping, 0, 0, Buffer.alloc(8)),
      ]),
    ],
    [
      'pings without end',
      ErrorCode.enhanceYourCalm,
      Buffer.concat(Array.from({ length: 10_001 }, () => encodeFrame(FrameType.ping, 0, 0, Buffer.alloc(8)))),
    ],
  ])('%s ends the connection, and only that', async (_case, code, bytes) => {
    expect(await sent(PREFACE, settings, bytes)).toBe(code);
    expect((await call('echo', Buffer.from('others go on'))).toString()).toBe('others go on');
  });

  it('is read byte by byte, too', async () => {
    const goAway = [...PREFACE, ...settings, ...encodeFrame(FrameType.ping, 0, 0, Buffer.alloc(3))];
    expect(await sent(...goAway.map((byte) => Uint8Array.of(byte)))).toBe(ErrorCode.frameSizeError);
  });
});

describe('a client that does not read', () => {
  function flooded(): Socket {
    const [host, port] = server.address.split(':');
    const socket = connectSocket(Number(port), host).pause();
    socket.on('error', () => {});
    const head = encodeHeaders({
      ':method': 'POST',
      ':scheme': 'http',
      ':authority': server.address,
      ':path': '/test.Service/Flood',
      'content-type': 'application/grpc',
    });
    socket.write(PREFACE);
    socket.write(
      encodeFrame(FrameType.settings, 0, 0, Buffer.concat([INITIAL_WINDOW_SETTING, encodeUint32(WINDOW_MAX)])),
    );
    socket.write(encodeFrame(FrameType.windowUpdate, 0, 0, encodeUint32(WINDOW_MAX - WINDOW_DEFAULT)));
    socket.write(encodeFrame(FrameType.headers, Flag.endHeaders | Flag.endStream, 1, head));
    return socket;
  }

  it('does not keep the server from stopping', async () => {
    const socket = flooded();
    await waiting;
    await server.stop();
    socket.destroy();
    expect(observed).toEqual([`/test.Service/Flood ${GrpcCode.unavailable}`]);
  });

  it('is disconnected when it has not acknowledged a ping', async () => {
    const socket = flooded();
    const aborted = once((await waiting).signal, 'abort');
    jest.advanceTimersByTime(2 * pingIntervalMs);
    await aborted;
    socket.destroy();
    expect(observed).toEqual([`/test.Service/Flood ${GrpcCode.cancelled}`]);
  });
});

function encodeUint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

function encodeFrame(type: number, flags: number, stream: number, payload: Buffer = Buffer.alloc(0)): Buffer {
  return Buffer.concat([
    encodeUint32(payload.length).subarray(1),
    Buffer.of(type, flags),
    encodeUint32(stream),
    payload,
  ]);
}

/** Only for texts below 127 bytes. */
function encodeText(text: string): number[] {
  return [text.length, ...Buffer.from(text)];
}

/** As literals that are not indexed (RFC 7541, 6.2.2). */
function encodeHeaders(headers: Record<string, string>): Buffer {
  return Buffer.from(
    Object.entries(headers).flatMap(([name, value]) => [0, ...encodeText(name), ...encodeText(value)]),
  );
}

/** Error code of the farewell among the frames. */
function goAwayCode(bytes: Buffer): number | undefined {
  for (let at = 0; at + 17 <= bytes.length; at += 9 + bytes.readUIntBE(at, 3)) {
    if (bytes[at + 3] === FrameType.goAway) return bytes.readUInt32BE(at + 13);
  }
  return undefined;
}
