import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { expect, it } from '@jest/globals';
import { sourceFlags } from './node-child.ts';
import { familyVariable } from './process-family.ts';

const ownerScript = `
const { Reaper } = await import(process.argv[1]);
new Reaper('', process.argv[2]).watch('child', Number(process.argv[3]));
process.kill(process.pid, 'SIGKILL');`;

it("kills a killed owner's processes, on Linux with their family, and no others", async () => {
  const prefix = randomUUID();
  const start = (mark: string) => spawn('/bin/sh', ['-c', 'read line'], { env: { [familyVariable]: mark } });
  const [watched, relative, stranger] = [start(''), start(`${prefix}/1`), start(randomUUID())];
  const killed = (process.platform === 'linux' ? [watched, relative] : [watched]).map((child) => once(child, 'exit'));
  const spared = once(stranger, 'exit');
  const flags = [...sourceFlags(), '--input-type=module'];
  spawn(process.execPath, [
    ...flags,
    '-e',
    ownerScript,
    new URL('reaper.ts', import.meta.url).href,
    prefix,
    `${watched.pid}`,
  ]);
  for (const [, signal] of await Promise.all(killed)) expect(signal).toBe('SIGKILL');
  relative.kill();
  stranger.kill();
  expect(await spared).toEqual([null, 'SIGTERM']);
});
