import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, describe, expect, it } from '@jest/globals';
import { connectToSocket, listenOnSocket, socketAddress } from './unix-socket.ts';

describe('a Unix socket with a long path', () => {
  const root = mkdtempSync(join(tmpdir(), 'sockets-'));
  const pathOf = (project: string) => join(root, 'é'.repeat(60), project, 'test.sock');
  afterAll(() => rmSync(root, { recursive: true }));

  function serve(project: string) {
    mkdirSync(dirname(pathOf(project)), { recursive: true });
    return listenOnSocket(
      createServer((socket) => socket.end(project)),
      pathOf(project),
    );
  }

  it('is distinct from its neighbour, and is removed with its server', async () => {
    const servers = [serve('one'), serve('two')];
    expect(await text(connectToSocket(pathOf('one')))).toBe('one');
    expect(await text(connectToSocket(pathOf('two')))).toBe('two');
    await expect(once(connectToSocket(pathOf('none')), 'connect')).rejects.toMatchObject({ code: 'ENOENT' });
    for (const server of servers) await once(server.close(), 'close');
    expect(readdirSync(dirname(pathOf('one')))).toEqual([]);
  });

  it('is reached through a temporary symlink on macOS', async () => {
    const server = serve('mac');
    const address = socketAddress(pathOf('mac'), 'darwin');
    expect(await text(connect(address.path))).toBe('mac');
    address.release();
    expect([address.path, pathOf('mac')].map(existsSync)).toEqual([false, true]);
    await once(server.close(), 'close');
  });

  it('is rejected if its file name alone is too long', () => {
    expect(() => socketAddress(join(root, 'x'.repeat(110)))).toThrow('too long for a Unix socket');
  });
});
