import { type ChildProcess, spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createReadStream, mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { performServerHandshake, type ServerHttp2Stream } from 'node:http2';
import { dirname, join } from 'node:path';
import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { connectToSocket, dial, errorMessage, replaceFile, splice } from '@orrery/runtime';
import { goHttp2Options } from '@orrery/runtime/http';
import { entriesOf } from '../../host/entries-of.driver.ts';
import { ownProgram } from '../../host/own-package.ts';
import { volumePath } from './container-layout.ts';
import { encodeFrame, receiveDatagrams, sendDatagram } from './frames.driver.ts';
import {
  decodeHeader,
  encodeHeader,
  errorHeader,
  type LinkRequest,
  type ListedFile,
  type RemoteCommand,
  requestHeader,
  sessionOptions,
  sessionWindowBytes,
} from './link-requests.ts';

/** What a session needs of the entrypoint. */
export interface SessionHooks {
  /** The stream is the relay's offer to carry the next connection to the host. */
  accept(stream: ServerHttp2Stream): void;
  /** A command with `startsCluster` has succeeded. */
  started(): void;
}

/** The container's end of one session: see `LinkRequest`. */
export class LinkSession {
  private directory: string | undefined;
  private child: ChildProcess | undefined;

  constructor(private readonly hooks: SessionHooks) {}

  /** Resolves when the host has ended the session, and its command has exited. */
  async serve(connection: Duplex): Promise<void> {
    const session = performServerHandshake(connection, { ...sessionOptions, ...goHttp2Options });
    session.on('error', () => session.destroy()).setLocalWindowSize(sessionWindowBytes);
    connection.once('end', () => session.destroy());
    session.on('stream', (stream, headers) => {
      stream.on('error', () => stream.destroy());
      this.respond(stream, headers[requestHeader]).catch((error: unknown) => reject(stream, error));
    });
    await new Promise((resolve) => session.once('close', resolve));
    if (this.child?.kill('SIGTERM')) await once(this.child, 'exit');
    if (this.directory) rmSync(this.directory, { recursive: true, force: true });
  }

  private async respond(stream: ServerHttp2Stream, header: unknown): Promise<unknown> {
    const request = decodeHeader<LinkRequest>(header);
    switch (request.kind) {
      case 'directory':
        // Not in /run, which is memory.
        this.directory ??= mkdtempSync('/var/tmp/orrery-');
        return reply(stream, this.directory);
      case 'run':
        return this.run(stream, request.command);
      case 'signal':
        return reply(stream, this.child?.kill(request.signal) ?? false);
      case 'write':
        await receiveFile(stream, request);
        return reply(stream, true);
      case 'read': {
        const file = createReadStream(request.path, { highWaterMark: 2 ** 18 });
        await once(file, 'open');
        stream.respond();
        return pipeline(file, stream);
      }
      case 'remove':
        return reply(stream, rmSync(request.path) ?? true);
      case 'list':
        return reply(stream, filesAt(request.path));
      case 'connect':
        return connect(stream, request.to);
      case 'datagrams':
        return carryDatagrams(stream, request.port);
      case 'accept':
        return this.hooks.accept(stream);
      default:
        throw new Error("the image is older than this host's package; run orrery down and orrery up");
    }
  }

  private async run(stream: ServerHttp2Stream, { args, env, startsCluster }: RemoteCommand): Promise<void> {
    const child = spawn(process.execPath, [ownProgram, ...args], { env: { ...process.env, ...env } });
    this.child = child;
    stream.respond();
    // A command need not read its input.
    stream.pipe(child.stdin).on('error', () => stream.resume());
    const outputs = [child.stdout, child.stderr];
    const resume = () => outputs.map((output) => output.resume());
    for (const [at, output] of outputs.entries())
      output.on('data', (data) => stream.destroyed || stream.write(encodeFrame(at + 1, data)) || output.pause());
    stream.on('drain', resume).once('close', resume);
    const [exitCode, signal] = await once(child, 'close');
    if (exitCode === 0 && startsCluster) this.hooks.started();
    stream.end(encodeFrame(0, Buffer.from(JSON.stringify(exitCode ?? signal))));
  }
}

function reply(stream: ServerHttp2Stream, value: unknown): void {
  stream.respond();
  stream.end(JSON.stringify(value));
}

function reject(stream: ServerHttp2Stream, error: unknown): void {
  if (stream.destroyed || stream.closed || stream.headersSent) stream.destroy(error as Error);
  else stream.respond({ ':status': 500, [errorHeader]: encodeHeader(errorMessage(error)) }, { endStream: true });
}

async function receiveFile(stream: Duplex, { path, mode, bytes }: LinkRequest & { kind: 'write' }): Promise<void> {
  async function* content(): AsyncGenerator<Uint8Array> {
    let received = 0;
    // The stream stays open for the response.
    for await (const chunk of stream.iterator({ destroyOnReturn: false })) {
      received += chunk.length;
      yield chunk;
    }
    if (received !== (bytes ?? received)) throw new Error('the file changed while it was sent');
  }
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  // The session's own files are deleted with it.
  await replaceFile(path, content(), { mode, syncs: path.startsWith(volumePath) });
}

function filesAt(path: string): ListedFile[] {
  const names = statSync(path, { throwIfNoEntry: false })?.isDirectory() ? entriesOf(path) : [''];
  return names.flatMap((name) => {
    const found = statSync(join(path, name), { throwIfNoEntry: false });
    return found?.isFile() ? [{ name, mode: found.mode & 0o777, bytes: found.size }] : [];
  });
}

async function connect(stream: ServerHttp2Stream, to: string | number): Promise<void> {
  const socket = typeof to === 'number' ? await dial('127.0.0.1', to) : connectToSocket(to);
  if (typeof to === 'string') await once(socket, 'connect');
  socket.on('error', () => socket.destroy());
  if (stream.destroyed || stream.closed) return void socket.destroy();
  stream.respond();
  splice(stream, socket);
}

async function carryDatagrams(stream: ServerHttp2Stream, port: number): Promise<void> {
  stream.respond();
  // UDP promises no delivery.
  const socket = createSocket('udp4').on('error', () => undefined);
  socket.on('message', (datagram) => sendDatagram(stream, datagram));
  await receiveDatagrams(stream, (datagram) => socket.send(datagram, port, '127.0.0.1'));
  socket.close();
}
