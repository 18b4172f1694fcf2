import { watch } from 'node:fs';
import { mkdir, readdir, stat } from 'node:fs/promises';
import type { PluginSockets } from './plugin-sockets.ts';

/** The machine's sockets. gRPC is loaded with the first call. */
export const unixPluginSockets: PluginSockets = {
  async *call(socket, method, request, signal) {
    const { callSocket } = await import('./unix-grpc.driver.ts');
    yield* callSocket(socket, method, request, signal);
  },

  async serve(socket, methods) {
    const { serveSocket } = await import('./unix-grpc.driver.ts');
    return serveSocket(socket, methods);
  },

  async list(folder) {
    const sockets = new Map<string, string>();
    for (const name of await readdir(folder)) {
      const path = `${folder}/${name}`;
      // A socket may go between the two looks.
      const found = await stat(path).catch(() => undefined);
      if (found?.isSocket() && !name.startsWith('.')) sockets.set(path, `${found.ino} ${found.mtimeMs}`);
    }
    return sockets;
  },

  async watch(folder, changed) {
    await mkdir(folder, { recursive: true });
    const watcher = watch(folder, { persistent: false }, changed).on('error', changed);
    return { stop: () => watcher.close() };
  },
};
