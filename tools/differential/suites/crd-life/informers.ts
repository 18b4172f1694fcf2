import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { ClusterAccess } from '@orrery/client';

const goModule = join(import.meta.dirname, '../../../../test/api/versions/client-go');

/** client-go informers on v2 of each group. The result stops them, and rejects unless each came to hold what a list returns. */
export async function startInformers(access: ClusterAccess, groups: readonly string[]): Promise<() => Promise<void>> {
  const child = spawn('go', ['run', './informers'], { cwd: goModule });
  let errors = '';
  child.stderr.on('data', (chunk) => {
    errors = (errors + chunk).slice(-1_000);
  });
  const ended = once(child, 'close').then(([code]) => {
    if (code !== 0) throw new Error(`informers: ${errors}`);
  });
  child.stdin.write(JSON.stringify({ ...access, groups }));
  await Promise.race([ended, once(child.stdout, 'data')]);
  return () => {
    child.stdin.end();
    return ended;
  };
}
