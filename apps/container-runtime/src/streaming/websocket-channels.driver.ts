import type { Timers } from '@orrery/runtime';
import { streamedBytesMax } from '@orrery/runtime/http';
import type { WebSocket } from 'ws';
import { Backlog, ByteQueue } from './byte-queue.ts';
import { heartbeatInterval } from './heartbeat.ts';
import { isBase64 } from './stream-protocols.ts';

/** Version 5: a message on this channel names one that ends. */
const closeChannel = 255;
const closeProtocol = 'v5.channel.k8s.io';
const digitZero = 0x30;
/** kubectl gives up when it reads no pong for a minute, so pongs are spread through the output that waits for a slow reader. */
const bytesBetweenPongs = 64 * 1024;

/** Several streams of bytes over one WebSocket: each message names its channel, in the way of the sub-protocol that was agreed on. */
export class WebSocketChannels {
  private readonly backlog = new Backlog();
  private readonly incoming = new Map<number, ByteQueue>();
  private readonly gone = new AbortController();
  private readonly base64: boolean;
  private bytesSincePong = 0;

  constructor(
    private readonly socket: WebSocket,
    timers: Timers,
  ) {
    this.base64 = isBase64(socket.protocol);
    socket.on('message', (message: Buffer) => void this.receive(message));
    socket.on('error', () => socket.terminate());
    // While too much waits, nothing is read, not even the end of the connection: only writing tells that the client has left. Clients
    // do not answer a pong that they did not ask for (RFC 6455, section 5.5.3), and take it as a sign of life.
    const heartbeat = timers.every(heartbeatInterval, () => {
      if (socket.readyState === socket.OPEN && socket.bufferedAmount === 0) socket.pong();
    });
    socket.once('close', () => {
      heartbeat.cancel();
      this.ended();
    });
  }

  /** Aborts when the client has left. */
  get left(): AbortSignal {
    return this.gone.signal;
  }

  /** What the client sends on a channel. Channels that nobody asked for are ignored. */
  read(channel: number): AsyncIterable<Uint8Array> {
    const queue = new ByteQueue(this.backlog);
    this.incoming.set(channel, queue);
    return queue;
  }

  /** Ignores from now on what the client sends on a channel. */
  leave(channel: number): void {
    this.incoming.get(channel)?.discard();
  }

  /** Resolves when the message is on its way, or can no longer be. */
  write(channel: number, bytes: Uint8Array): Promise<void> {
    let sent = this.send(channel, bytes.subarray(0, streamedBytesMax));
    for (let from = streamedBytesMax; from < bytes.length; from += streamedBytesMax)
      sent = this.send(channel, bytes.subarray(from, from + streamedBytesMax));
    return sent;
  }

  private send(channel: number, bytes: Uint8Array): Promise<void> {
    const message = this.base64
      ? `${String.fromCharCode(digitZero + channel)}${Buffer.from(bytes).toString('base64')}`
      : Buffer.concat([Buffer.from([channel]), bytes]);
    this.bytesSincePong += bytes.length;
    if (this.bytesSincePong >= bytesBetweenPongs && this.socket.readyState === this.socket.OPEN) {
      this.bytesSincePong = 0;
      this.socket.pong();
    }
    return new Promise((resolve) => {
      this.socket.send(message, () => resolve());
    });
  }

  close(): void {
    this.ended();
    this.socket.close(1000);
  }

  private async receive(message: Buffer): Promise<void> {
    const [first = 0] = message;
    if (first === closeChannel && this.socket.protocol === closeProtocol) {
      this.incoming.get(message[1] ?? closeChannel)?.end();
      return;
    }
    const queue = this.incoming.get(this.base64 ? first - digitZero : first);
    if (queue === undefined) return;
    const content = message.subarray(1);
    this.socket.pause();
    await queue.push(this.base64 ? Buffer.from(content.toString('latin1'), 'base64') : content);
    this.socket.resume();
  }

  private ended(): void {
    this.gone.abort();
    for (const queue of this.incoming.values()) queue.end();
  }
}
