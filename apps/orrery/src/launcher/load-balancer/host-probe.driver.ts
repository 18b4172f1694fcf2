import { connect } from 'node:net';
import type { Milliseconds, Timers } from '@orrery/runtime';

/** Covers the retransmission of a lost SYN, after one second. */
const connectTimeout: Milliseconds = 1_500;

/** Whether a host's kernel accepts or refuses a connection, which it does however busy its processes are. */
export function isHostUp(host: string, port: number, timers: Timers): Promise<boolean> {
  return new Promise((resolve) => {
    const settle = (isUp: boolean): void => {
      timer.cancel();
      socket.destroy();
      resolve(isUp);
    };
    // If this process has stalled, its timers run before it learns of the connection.
    const timer = timers.after(connectTimeout, () => void setImmediate(settle, false));
    const socket = connect({ host, port }, () => settle(true));
    socket.on('error', ({ code }: NodeJS.ErrnoException) => settle(code === 'ECONNREFUSED'));
  });
}
