import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { CommandNotFoundError, type Processes, systemProcesses, virtualHost } from '@orrery/runtime';
import { LogFollower } from './log-follower.driver.ts';
import { WriterBrake } from './writer-brake.ts';

describe('a log follower', () => {
  let folder: string;
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'orrery-log-'));
  });
  afterEach(() => rm(folder, { recursive: true }));

  it('writes the whole log on a host without fallocate', async () => {
    const missing = async (command: string): Promise<never> => {
      throw new CommandNotFoundError(command);
    };
    const processes: Processes = { run: missing, spawn: missing };
    const { clock, logger } = virtualHost({ seed: 1 });
    const follower = new LogFollower(folder, join(folder, 'log'), clock, logger, processes);
    const line = `${'x'.repeat(9999)}\n`;
    await writeFile(join(folder, 'stdout'), `${line.repeat(1700)}the end\n`);
    await follower.follow(true);
    await follower.close();
    expect((await readFile(join(folder, 'log'), 'utf8')).slice(-14)).toBe('out F the end\n');
  });

  it('holds the writer back while megabytes wait, and releases one that an earlier service has held', async () => {
    const { clock, logger } = virtualHost({ seed: 1 });
    const holds: boolean[] = [];
    const brake = new WriterBrake(async (isHeld) => void holds.push(isHeld));
    const follower = new LogFollower(folder, join(folder, 'log'), clock, logger, systemProcesses, brake);
    await follower.follow();
    expect(holds).toEqual([false]);
    await writeFile(join(folder, 'stdout'), `${'x'.repeat(9999)}\n`.repeat(500));
    await follower.follow();
    await follower.close();
    expect(holds).toEqual([false, true, false]);
  });

  it('keeps the output for an attached client that pauses, and writes the log meanwhile', async () => {
    const { clock, logger } = virtualHost({ seed: 1 });
    const follower = new LogFollower(folder, join(folder, 'log'), clock, logger, systemProcesses);
    const [chunks, pause] = [[] as Uint8Array[], Promise.withResolvers<void>()];
    const leave = follower.attach({ stdout: (chunk) => pause.promise.then(() => void chunks.push(chunk)) });
    const output = Buffer.from(`${'x'.repeat(9999)}\n`.repeat(1800));
    await writeFile(join(folder, 'stdout'), output);
    await follower.follow(true);
    await follower.close();
    const sent = leave();
    pause.resolve();
    await sent;
    expect(Buffer.concat(chunks).equals(output)).toBe(true);
  });
});
