import type { WebSocket } from 'ws';
import type { Session } from '../endpoint/index.ts';
import { type ChannelParts, LiveChannel } from './live-channel.ts';

/** A browser that falls further behind is disconnected; it reconnects, and its feeds start anew. */
const bufferedBytesMax = 32 * 1024 * 1024;
const policyViolation = 1008;

/** Runs feeds over a socket until it closes or the session ends. */
export function serveFeeds(socket: WebSocket, session: Session, parts: Omit<ChannelParts, 'send'>): void {
  const channel = new LiveChannel({
    ...parts,
    send: (message) =>
      new Promise((resolve) => {
        if (socket.bufferedAmount > bufferedBytesMax) socket.terminate();
        socket.send(JSON.stringify(message), () => resolve());
      }),
  });
  const close = (code?: number): void => {
    channel.close();
    socket.close(code);
  };
  const onSessionEnd = (): void => close();
  session.signal.addEventListener('abort', onSessionEnd);
  socket.on('message', (data) => {
    try {
      if (socket.readyState === socket.OPEN) channel.receive(String(data));
    } catch {
      close(policyViolation);
    }
  });
  socket.on('error', () => socket.terminate());
  socket.on('close', () => {
    session.signal.removeEventListener('abort', onSessionEnd);
    channel.close();
  });
}
