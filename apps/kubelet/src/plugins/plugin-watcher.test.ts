import { EventEmitter, once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { MemoryPluginSockets, type PluginSockets, serviceMethods, unixPluginSockets } from '@orrery/grpc/plugins';
import { type PluginInfo, RegistrationDefinition } from '@orrery/proto/plugin-registration';
import { MemoryLogger, SystemTimers } from '@orrery/runtime';
import { PluginWatcher } from './plugin-watcher.ts';

describe.each<[string, PluginSockets]>([
  ['in memory', new MemoryPluginSockets()],
  ['at paths longer than the address of a socket', unixPluginSockets],
])('plugins %s', (_, sockets) => {
  const seen = new EventEmitter();
  const running: { stop(): Promise<void> }[] = [];
  let folder: string;

  beforeEach(async () => {
    folder = await mkdtemp(`${tmpdir()}/${'plugins-'.repeat(14)}`);
    const watcher = new PluginWatcher(
      sockets,
      folder,
      { timers: new SystemTimers(), logger: new MemoryLogger() },
      {
        CSIPlugin: { register: async () => {}, deregister: async (plugin) => void seen.emit('gone', plugin) },
      },
    );
    running.push(watcher);
    await watcher.start();
  });

  afterEach(async () => {
    for (const part of running.splice(0)) await part.stop();
    await rm(folder, { recursive: true });
  });

  async function announce(name: string, getInfo: () => Promise<Partial<PluginInfo>>) {
    const notifyRegistrationStatus = async (status: object) => ({ heard: seen.emit('status', status) });
    const methods = serviceMethods(RegistrationDefinition, { getInfo, notifyRegistrationStatus });
    const server = await sockets.serve(`${folder}/plugins_registry/${name}.sock`, methods);
    running.push(server);
    return server;
  }

  it('come and go with their sockets, beside one that hangs', async () => {
    const [status, gone] = [once(seen, 'status'), once(seen, 'gone')];
    await announce('hangs', () => new Promise(() => {}));
    const server = await announce('disks', async () => ({
      type: 'CSIPlugin',
      name: 'disks',
      endpoint: '/var/lib/kubelet/plugins/csi.sock',
    }));
    expect(await status).toEqual([{ pluginRegistered: true, error: '' }]);
    await server.stop();
    expect(await gone).toMatchObject([
      { name: 'disks', socket: `${folder}/plugins/csi.sock`, kubeletFolder: '/var/lib/kubelet' },
    ]);
  });

  it('are told why they are refused', async () => {
    const status = once(seen, 'status');
    await announce('odd', async () => ({ type: 'constructor' }));
    expect(await status).toEqual([
      { pluginRegistered: false, error: expect.stringContaining('no handler registered for plugin type: constructor') },
    ]);
  });
});
