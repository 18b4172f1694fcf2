import { once } from 'node:events';
import { chmod, mkdir, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import {
  Client,
  credentials,
  Server,
  ServerCredentials,
  type ServerWritableStream,
  type ServiceError,
} from '@grpc/grpc-js';
import { type SocketAddress, socketAddress } from '@orrery/runtime';
import { asGrpcError, GrpcCode, GrpcError } from '../server/grpc-error.ts';
import type { PluginMethod, PluginMethods } from './plugin-sockets.ts';

/** A shared connection would keep the back-off of a plugin that is gone, and a proxy of the environment does not lead to a socket. */
const clientOptions = { 'grpc.use_local_subchannel_pool': 1, 'grpc.enable_http_proxy': 0, 'grpc.enable_channelz': 0 };

const asBuffer = (bytes: Uint8Array) => Buffer.from(bytes);

/** On the wire a unary call is a stream with one answer, so both kinds go this way. */
export async function* callSocket(
  socket: string,
  method: string,
  request: Uint8Array,
  signal: AbortSignal,
): AsyncIterable<Uint8Array> {
  const address = addressOf(socket);
  const client = new Client(`unix:${address.path}`, credentials.createInsecure(), clientOptions);
  const answers = client.makeServerStreamRequest(method, asBuffer, asBuffer, request);
  const cancel = () => answers.cancel();
  signal.addEventListener('abort', cancel);
  if (signal.aborted) cancel();
  // Cancelling ends the stream with an error, also when the loop below has been left.
  answers.on('error', cancel);
  try {
    yield* answers;
  } catch (error) {
    const { code, details } = error as ServiceError;
    throw new GrpcError(code as GrpcCode, details, { cause: error });
  } finally {
    signal.removeEventListener('abort', cancel);
    cancel();
    client.close();
    address.release();
  }
}

export async function serveSocket(socket: string, methods: PluginMethods): Promise<{ stop(): Promise<void> }> {
  await mkdir(dirname(socket), { recursive: true });
  await rm(socket, { force: true });
  const address = addressOf(socket);
  const server = new Server({ 'grpc.enable_channelz': 0 });
  for (const [path, method] of Object.entries(methods)) {
    const handle = (call: ServerWritableStream<Uint8Array, Uint8Array>) => void answer(call, method);
    server.register(path, handle, asBuffer, asBuffer, 'serverStream');
  }
  const stop = async () => {
    server.forceShutdown();
    address.release();
  };
  const failure = await new Promise<Error | null>((resolve) =>
    server.bindAsync(`unix:${address.path}`, ServerCredentials.createInsecure(), resolve),
  );
  if (failure) {
    await stop();
    throw new GrpcError(GrpcCode.unavailable, `cannot serve ${socket}: ${failure.message}`, { cause: failure });
  }
  await chmod(socket, 0o600);
  return { stop };
}

async function answer(call: ServerWritableStream<Uint8Array, Uint8Array>, method: PluginMethod): Promise<void> {
  const left = new AbortController();
  call.on('cancelled', () => left.abort());
  try {
    for await (const message of method(call.request, left.signal)) {
      if (!call.write(message)) await once(call, 'drain', { signal: left.signal });
    }
    call.end();
  } catch (error) {
    const { code, message } = asGrpcError(error);
    call.emit('error', { code, details: message });
  }
}

function addressOf(socket: string): SocketAddress {
  try {
    return socketAddress(socket);
  } catch (cause) {
    throw new GrpcError(GrpcCode.unavailable, `nothing listens at ${socket}`, { cause });
  }
}
