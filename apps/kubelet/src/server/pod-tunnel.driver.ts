import { connect } from 'node:net';
import type { Duplex } from 'node:stream';
import { joinLingering } from '@orrery/runtime';
import { refuse } from './pass-through.driver.ts';

/** Joins an upgraded connection to a pod's port. A failure is a 502 whose text is the system's error code. */
export function tunnelToPod(socket: Duplex, head: Buffer, host: string, port: number): void {
  const pod = connect({ host, port });
  const failed = ({ code = '' }: NodeJS.ErrnoException) => refuse(socket, 502, code);
  pod.once('error', failed).once('connect', () => {
    pod.off('error', failed);
    socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n');
    pod.write(head);
    joinLingering(socket, pod);
  });
  socket.once('close', () => pod.destroy());
}
