import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { hostname, uptime } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

const directory = new URL('journal/', import.meta.url);

/** Appends a line in the format that `../attempts.ts` reads. */
export function record(kind, outcome, detail = '') {
  appendFileSync(new URL(`${kind}.${hostname()}`, directory), `${uptime()} ${outcome} ${detail.replaceAll('\n', ' ')}\n`);
}

/** Records one attempt after another, once the test has written the file `start`, which may have a longer interval. */
export async function repeat(kind, intervalMs, attempt, signal) {
  const start = new URL('start', directory);
  while (!signal?.aborted && !existsSync(start)) await sleep(intervalMs);
  while (!signal?.aborted) {
    await attempt().then(
      (detail) => record(kind, 'ok', detail),
      (error) => record(kind, 'failed', error.message),
    );
    await sleep(Math.max(intervalMs, Number(readFileSync(start, 'utf8'))));
  }
}
