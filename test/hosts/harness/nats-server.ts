import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { builtOnce } from '../../../tools/test/built-once.ts';
import { isLong } from '../../../tools/test/variations.ts';

const unpacked = join(import.meta.dirname, '../../../node_modules/.cache/orrery/newer-nats-server/usr/sbin');

/**
 * A directory with a `nats-server` that several servers can use, which Debian 12's is too old for.
 * The long tier builds the latest release, and so does a host where setup has not unpacked Debian 14's.
 */
export async function recentNatsServer(): Promise<string> {
  return !isLong() && existsSync(unpacked) ? unpacked : builtNatsServer('2.15.4');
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
