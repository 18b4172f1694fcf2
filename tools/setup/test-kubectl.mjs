import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onPath } from './on-path.mjs';
import { run, say } from './run.mjs';

/** Unpacks Debian's kubectl (1.20) beside whatever newer one is installed: the tests use both. Throws if none is on `PATH`. */
export async function provideKubectl(root) {
  const target = join(root, 'node_modules', '.cache', 'orrery', 'kubernetes-client');
  if (!existsSync(join(target, 'usr', 'bin', 'kubectl')) && onPath('apt-get') && onPath('dpkg-deb'))
    await unpack(target);
  if (!onPath('kubectl'))
    throw new Error('the tests need kubectl on PATH; see https://kubernetes.io/docs/tasks/tools/');
}

async function unpack(target) {
  const cwd = mkdtempSync(join(tmpdir(), 'orrery-setup-'));
  try {
    say("unpacking Debian's kubectl for the tests");
    const hasLists = readdirSync('/var/lib/apt/lists').some((name) => /(Packages|\.lz4)$/.test(name));
    if (process.getuid?.() === 0 && !hasLists) await run('apt-get', ['update', '-qq']);
    await run('apt-get', ['download', '-qq', 'kubernetes-client'], { cwd });
    const archive = readdirSync(cwd).find((name) => name.endsWith('.deb'));
    mkdirSync(target, { recursive: true });
    await run('dpkg-deb', ['--extract', join(cwd, archive), target]);
  } catch (error) {
    say(`Debian's kubectl is not available (${error.message}); the tests use the kubectl on PATH only`);
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}
