import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { Server } from '../cluster/child-process.ts';
import { freePorts } from '../cluster/free-ports.ts';
import { leaderAmong } from './members.ts';
import { startOrreryPeer } from './orrery-peer.ts';

const folder = mkdtempSync(join(tmpdir(), 'orrery-peer-'));
afterAll(() => rmSync(folder, { recursive: true }));

it('names a member that exits during the election, and kills the others', async () => {
  await using waiting = new Server(process.execPath, ['-e', 'setInterval(() => {}, 1000)']);
  await using failing = new Server(process.execPath, ['-e', 'process.exit(3)']);

  await expect(leaderAmong([waiting, failing], await freePorts(2))).rejects.toThrow('process.exit(3) exited with 3');
  expect(waiting.child.signalCode).toBe('SIGKILL');
});

it('starts the built members, which serve both clients across a kill [needs nats-server] [long]', async () => {
  await using peer = await startOrreryPeer(folder, 3);
  await using bus = await peer.bus?.();
  await bus?.put(0, '/bench/key', Buffer.alloc(1_500));

  await peer.kill();
  await peer.restart();

  await using grpc = await peer.grpc(1);
  expect(await grpc.range(0, '/bench/key', 1)).toBeGreaterThan(1_500);
}, 120_000);
