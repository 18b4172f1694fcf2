import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { onPath } from './on-path.mjs';
import { run, say } from './run.mjs';

/** Debian's kubectl (1.20), beside whatever newer one is installed: the tests use both. */
export function unpackOldKubectl(root) {
  return unpack(root, 'kubernetes-client', () => 'kubernetes-client');
}

/** Debian's kernel, which a long test boots in qemu. Installed, it would become this machine's. */
export async function unpackKernel(root) {
  if (process.arch !== 'x64') return;
  await unpack(root, 'linux-image', () => {
    const options = { encoding: 'utf8', env: { ...process.env, LC_ALL: 'C' }, stdio: 'pipe' };
    const [, name] =
      /Depends: (linux-image-\S+)/.exec(execFileSync('apt-cache', ['depends', 'linux-image-amd64'], options)) ?? [];
    if (name === undefined) throw new Error('apt does not know linux-image-amd64');
    return name;
  });
}

/** Extracts a Debian package into `node_modules/.cache/orrery/<folder>` without installing it. A failure is only reported. */
async function unpack(root, folder, packageName) {
  const target = join(root, 'node_modules/.cache/orrery', folder);
  if (existsSync(target) || !onPath('apt-get') || !onPath('dpkg-deb')) return;
  mkdirSync(dirname(target), { recursive: true });
  // Renamed at the end, so that an interrupted run is not taken for a complete one.
  const draft = mkdtempSync(`${target}-`);
  try {
    say(`unpacking Debian's ${folder} for the tests`);
    const hasLists = readdirSync('/var/lib/apt/lists').some((name) => /(Packages|\.lz4)$/.test(name));
    if (process.getuid?.() === 0 && !hasLists) await run('apt-get', ['update', '-qq']);
    await run('apt-get', ['download', '-qq', packageName()], { cwd: draft });
    await run('dpkg-deb', ['--extract', ...readdirSync(draft), 'files'], { cwd: draft });
    renameSync(join(draft, 'files'), target);
  } catch (error) {
    say(`${error.message}; continuing without Debian's ${folder}`);
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}
