import { once } from 'node:events';
import type { Server } from 'node:http';
import { serverCloser } from '@orrery/runtime/http';
import type { Part } from '@orrery/service';
import { OperatorError } from './operator-error.ts';

/** A server as a part of an operator; without `address` it listens on all. `option` is the one that chooses the port, and `death` is the host's. */
export function listening(
  server: Server,
  port: number,
  address: string | undefined,
  option: string,
  death?: AbortSignal,
): Part {
  const close = serverCloser(server);
  let opened: Promise<unknown> | undefined;
  const stop = async () => {
    await Promise.allSettled([opened]);
    await close();
  };
  return {
    start: async () => {
      death?.throwIfAborted();
      death?.addEventListener('abort', () => void stop(), { once: true });
      opened = once(server.listen(port, address), 'listening');
      await opened.catch((error: Error) => {
        throw new OperatorError(`${error.message} (choose another port with the option "${option}")`);
      });
    },
    stop,
  };
}
