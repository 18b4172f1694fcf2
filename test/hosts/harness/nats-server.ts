import { execFile } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { promisify } from 'node:util';
import { builtOnce } from '../../../tools/test/built-once.ts';

/** A directory with a `nats-server` that several servers can use. Debian 12's is too old, and conda-forge has none. */
export function recentNatsServer(): Promise<string> {
  return builtNatsServer('2.15.4');
}

/** A directory with that release's `nats-server`. */
export function builtNatsServer(version: string): Promise<string> {
  const release = `github.com/nats-io/nats-server/v2@v${version}`;
  return builtOnce({ kind: 'nats-server', inputs: [], settings: [release] }, async (directory) => {
    const env = { ...process.env, GOBIN: directory, GOTOOLCHAIN: 'auto', GOMAXPROCS: '1' };
    await promisify(execFile)('go', ['install', `-p=${availableParallelism()}`, '-ldflags=-s -w', release], {
      env,
      timeout: 1_200_000,
    });
  });
}
