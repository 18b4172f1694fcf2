import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { PortIo } from '../cri-service/runtime-driver.ts';

/** Copies both ways between a client and a connection to a pod, until the pod ends it or `signal` aborts. */
export async function joinPort(socket: Duplex, io: PortIo, signal?: AbortSignal): Promise<void> {
  const close = () => void socket.destroy();
  signal?.addEventListener('abort', close);
  try {
    // A failure of the socket also ends the loop below.
    pipeline(io.incoming, socket).catch(() => undefined);
    for await (const chunk of socket) await io.outgoing(chunk);
  } catch (error) {
    if (!signal?.aborted) throw error;
  } finally {
    signal?.removeEventListener('abort', close);
    close();
  }
}
