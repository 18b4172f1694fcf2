import { describe, expect, it } from '@jest/globals';
import { MemoryDisk, MemoryLogger, SystemTimers, subDisk, systemProcesses, VirtualTime } from '@orrery/runtime';
import { natsTestServer } from '../testing/nats-test-server.ts';
import { NatsServer } from './nats-server.ts';

describe('NatsServer', () => {
  it('says how to install a missing program', async () => {
    const server = new NatsServer({
      folder: '/nowhere',
      disk: new MemoryDisk(),
      port: 0,
      users: [],
      processes: systemProcesses,
      timers: new SystemTimers(),
      logger: new MemoryLogger(),
      command: 'no-such-nats-server',
    });
    await expect(server.start()).rejects.toMatchObject({
      name: 'NatsServerMissingError',
      message: expect.stringContaining('apt-get install nats-server'),
    });
    await server.stop();
  });

  it('says when the port is taken [needs nats-server]', async () => {
    const { server, host, folder, destroy } = await natsTestServer([]);
    const disk = subDisk(host.disk, 'second');
    const second = new NatsServer({
      folder: `${folder}/second`,
      disk,
      port: server.port,
      users: [],
      processes: systemProcesses,
      timers: host.timers,
      logger: host.logger,
    });
    await expect(second.start()).rejects.toMatchObject({ name: 'PortTakenError', address: server.address });
    await second.stop();
    await destroy();
  });

  it('lets a server take minutes to recover [needs nats-server]', async () => {
    const { server: first, host, folder, destroy } = await natsTestServer([]);
    await first.stop();
    // Stops itself before it is ready, as if it were reading a long log.
    await host.disk.writeFile('slow', Buffer.from('#!/bin/sh\nkill -STOP $$\nexec nats-server "$@"\n'));
    await systemProcesses.run('chmod', ['+x', `${folder}/slow`]);
    const timers = new VirtualTime();
    const parts = { ...host, folder, port: 0, users: [], processes: systemProcesses, timers };
    const server = new NatsServer({ ...parts, command: `${folder}/slow`, monitoringSecret: 'secret' });
    const started = server.start();
    while (server.processId === undefined) await host.timers.sleep(5);
    await timers.advance(240_000);
    const { processId } = server;
    const resuming = host.timers.every(5, () => process.kill(processId, 'SIGCONT'));
    await started.finally(() => resuming.cancel());
    expect(await server.report(5_000)).toMatchObject({ isEnabled: true, hasMetaLeader: true, replicas: [] });
    await server.stop();
    await destroy();
  });

  it('starts again on its own port after it was killed [needs nats-server]', async () => {
    const { server, destroy } = await natsTestServer([]);
    const { port } = server;
    await server.kill();
    await server.kill();
    await server.start();
    expect(server.port).toBe(port);
    await destroy();
  });
});
