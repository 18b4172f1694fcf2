import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { HelperProcesses } from './helper-processes.ts';
import { nodeProgram } from './node-child.ts';
import { describeProcesses } from './processes.contract.ts';
import { systemProcesses } from './system-processes.ts';

describeProcesses('HelperProcesses', () => {
  const processes = new HelperProcesses();
  return { processes, destroy: () => processes.stop() };
});

/** Resolves when no process has this id any more; a zombie has ended, too. */
async function ended(pid: number): Promise<void> {
  const isAlive = (): boolean => {
    const stat = existsSync(`/proc/${pid}/stat`) ? readFileSync(`/proc/${pid}/stat`, 'utf8') : ') Z';
    return !/\) [ZX]/.test(stat);
  };
  while (isAlive()) await new Promise((resolve) => setImmediate(resolve));
}

describe('a helper that starts programs', () => {
  let processes: HelperProcesses;
  beforeEach(() => {
    processes = new HelperProcesses();
  });
  afterEach(() => processes.stop());

  it('comes back when it dies: what it ran has failed, what outlives it lives', async () => {
    const companion = await processes.spawn('sleep', ['100']);
    const survivor = await processes.spawn('sleep', ['100'], { detached: true });
    const pidFile = join(processes.streamsFolder, 'pid');
    const running = processes.run('sh', ['-c', 'echo $$ >"$0"; exec sleep 100', pidFile]);
    while (!existsSync(pidFile) || readFileSync(pidFile, 'utf8') === '') await processes.run('true', []);
    const runningPid = Number(readFileSync(pidFile, 'utf8'));
    const lost = expect(running).rejects.toMatchObject({ name: 'ProcessHelperError' });
    const first = processes.processId ?? 0;
    process.kill(first, 'SIGKILL');
    await lost;
    await ended(runningPid);
    expect(await companion.exited).toEqual({ kind: 'signalled', signal: 'SIGKILL' });
    expect(await processes.run('echo', ['again'])).toMatchObject({ exitCode: 0, stdout: 'again\n' });
    expect(processes.processId).not.toBe(first);
    process.kill(survivor.pid, 'SIGKILL');
  });

  it('leaves no stream open of a program that could not be started', async () => {
    const openPipes = () => process.getActiveResourcesInfo().filter((kind) => kind === 'PipeWrap').length;
    await processes.run('true', []);
    const before = openPipes();
    for (let tries = 0; tries < 10; tries++)
      await expect(processes.stream('no-such-program', [])).rejects.toMatchObject({ name: 'CommandNotFoundError' });
    while (openPipes() > before) await new Promise((resolve) => setImmediate(resolve));
  });

  it('takes nothing on once it has been stopped', async () => {
    await processes.stop();
    await expect(processes.run('true', [])).rejects.toMatchObject({ name: 'ProcessHelperError' });
  });

  it('ends with its parent, even one that was killed, and takes along what was not to outlive it', async () => {
    const { command, args } = nodeProgram(import.meta.url, 'helper-owner.fixture');
    const owner = await systemProcesses.stream(command, args);
    const line = await new Promise<Buffer>((resolve) => owner.stdout.once('data', resolve));
    const { helper, companion, survivor, folder } = JSON.parse(line.toString());
    owner.kill('SIGKILL');
    await Promise.all([ended(helper), ended(companion)]);
    expect(existsSync(folder)).toBe(false);
    process.kill(survivor, 'SIGKILL');
  });
});
