import { type ChildProcess as NodeChild, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync } from 'node:fs';
import { dirname } from 'node:path';
import { AbortedError, type ProcessExit } from '@orrery/runtime';
import { awaitsStartVariable, type StartMessage } from '@orrery/service';
import type { ServiceCommand, SpawnedService } from './process-unit.ts';

/** A process that outlives this one, with its output in `logFile`, and Node's IPC channel. */
export function spawnWithChannel({ program, args, env }: ServiceCommand, logFile: string): NodeChild {
  mkdirSync(dirname(logFile), { recursive: true });
  const log = openSync(logFile, 'a', 0o600);
  try {
    return spawn(program, args, { env, detached: true, windowsHide: true, stdio: ['ignore', log, log, 'ipc'] });
  } finally {
    closeSync(log);
  }
}

export function exitOf(code: number | null, signal: string | null): ProcessExit {
  return signal ? { kind: 'signalled', signal } : { kind: 'exited', exitCode: code ?? 1 };
}

/** A service that loads its code, and starts only when `ready` is called. Until then, it exits with this process. */
export async function spawnAwaitingStart(command: ServiceCommand, logFile: string): Promise<SpawnedService> {
  const env = { ...(command.env ?? (process.env as Record<string, string>)), [awaitsStartVariable]: '1' };
  const child = spawnWithChannel({ ...command, env }, logFile);
  const exited = new Promise<ProcessExit>((resolve) => child.once('exit', (...how) => resolve(exitOf(...how))));
  const reported = (awaited: StartMessage) =>
    Promise.race([
      new Promise<boolean>((resolve) => child.on('message', (message) => message === awaited && resolve(true))),
      exited.then(() => false),
    ]);
  const [loaded, ready] = [reported('loaded'), reported('ready')];
  await once(child, 'spawn');
  child.on('error', () => undefined).unref();
  return {
    pid: child.pid ?? 0,
    exited,
    loaded,
    kill: (signal = 'SIGTERM') => void child.kill(signal),
    async ready() {
      // A message that cannot be sent is followed by the exit of the process.
      child.send('start' satisfies StartMessage, () => undefined);
      if (!(await ready)) throw new AbortedError(`the start of ${command.args[0]}`);
      if (child.connected) child.disconnect();
    },
  };
}
