import type { IncomingMessage } from 'node:http';
import { Pod, type Status } from '@orrery/api/objects';
import {
  ApiUnreachableError,
  accessOptions,
  type ClusterAccess,
  failureOf,
  objectPath,
  serverUrl,
} from '@orrery/client';
import { type ClientOptions, WebSocket } from 'ws';
import { count, type FeedContext, fields, optional, RequestError, text } from '../endpoint/index.ts';
import type { ShellMessage, ShellQuery } from './protocol.ts';
import { checkedName } from './workload-pods.ts';

/** The first byte of each message of upstream's `channel.k8s.io` protocols. */
const channels = { stdin: 0, stdout: 1, stderr: 2, status: 3, resize: 4 } as const;
const protocols = ['v5.channel.k8s.io', 'v4.channel.k8s.io'];
const handshakeTimeout = 10_000;
const messageBytesMax = 4 * 1024 * 1024;
/** Of input that the container has not read yet. */
const inputBytesMax = 4 * 1024 * 1024;
const rejectionBytesMax = 64 * 1024;
const terminalInput = fields({ keys: optional(text), columns: optional(count), rows: optional(count) });

/** Relays `pods/exec` with a terminal until the command exits or the page leaves. Throws `ApiError` and `ApiUnreachableError`. */
export async function runExec(
  access: ClusterAccess,
  query: ShellQuery,
  context: FeedContext<ShellMessage>,
): Promise<void> {
  const url = execUrl(access, query);
  const options = (await accessOptions(access, {}, context.signal)) as ClientOptions;
  const socket = new WebSocket(url, protocols, { ...options, handshakeTimeout, maxPayload: messageBytesMax });
  const ended = Promise.withResolvers<string | undefined>();
  const write = (channel: number, data: string): void => {
    if (socket.bufferedAmount > inputBytesMax)
      throw new RequestError('invalid', 'The command does not read its input.');
    socket.send(Buffer.concat([Buffer.of(channel), Buffer.from(data)]));
  };
  socket.on('open', () => {
    void context.send({ type: 'started' });
    context.onInput(terminalInput, ({ keys, columns, rows }) => {
      if (keys) write(channels.stdin, keys);
      if (columns && rows) write(channels.resize, JSON.stringify({ Width: columns, Height: rows }));
    });
  });
  socket.on('message', (data: Buffer) => {
    if (data.length < 2) return;
    if (data[0] === channels.status) return ended.resolve(failureIn(data.toString('utf8', 1)));
    // The container waits for the browser.
    socket.pause();
    void context.send({ type: 'output', base64: data.toString('base64', 1) }).then(() => socket.resume());
  });
  socket.on('unexpected-response', (_, response) => void rejectionOf(response).then(ended.reject, ended.reject));
  socket.on('error', (cause) => ended.reject(new ApiUnreachableError(url.pathname, 'unknown', { cause })));
  socket.on('close', () => ended.resolve('the connection was closed'));
  context.signal.addEventListener('abort', () => ended.resolve(undefined));
  try {
    await context.send({ type: 'exit', failure: await ended.promise });
  } finally {
    socket.terminate();
  }
}

function execUrl(access: ClusterAccess, { namespace, pod, container, command }: ShellQuery): URL {
  const url = serverUrl(access);
  const key = { namespace: checkedName('namespace', namespace), name: checkedName('pod', pod) };
  url.pathname = url.pathname.replace(/\/+$/, '') + objectPath(Pod, key, 'exec');
  url.search = new URLSearchParams({ container, stdin: 'true', stdout: 'true', tty: 'true' }).toString();
  for (const word of command) url.searchParams.append('command', word);
  return url;
}

async function rejectionOf(response: IncomingMessage): Promise<Error> {
  let body = Buffer.alloc(0);
  for await (const chunk of response) {
    body = Buffer.concat([body, chunk]);
    if (body.length > rejectionBytesMax) break;
  }
  return failureOf({ status: response.statusCode ?? 0, body });
}

/** Of the `Status` with which the command ends. */
function failureIn(json: string): string | undefined {
  try {
    const { status, message, details }: Status = JSON.parse(json);
    if (status === 'Success') return undefined;
    const exit = details?.causes?.find(({ reason }) => reason === 'ExitCode');
    return exit ? `exited with code ${exit.message}` : String(message);
  } catch {
    return json;
  }
}
