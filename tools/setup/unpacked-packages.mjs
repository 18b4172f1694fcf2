import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { onPath } from './on-path.mjs';
import { run, say } from './run.mjs';

const textOutput = { encoding: 'utf8', env: { ...process.env, LC_ALL: 'C' }, stdio: 'pipe' };

/** Debian's kubectl (1.20), beside whatever newer one is installed: the tests use both. */
export function unpackOldKubectl(root) {
  return unpack(root, 'kubernetes-client', () => ['kubernetes-client']);
}

/** The distribution's kernel, which a long test boots in qemu. Installed, it would become this machine's. */
export async function unpackKernel(root, distribution) {
  if (process.arch === 'x64') await unpack(root, 'linux-image', () => kernelPackages(distribution));
}

/** firewalld and ufw, with what they need and this machine lacks. Installed, they would filter this machine's traffic. */
export function unpackFirewalls(root) {
  const names = ['firewalld', 'ufw'];
  return unpack(root, 'firewalls', () => {
    const plan = execFileSync('apt-get', ['install', '--simulate', '--no-install-recommends', ...names], textOutput);
    return [...new Set([...names, ...(plan.match(/(?<=^Inst )\S+/gm) ?? [])])];
  });
}

/** Ubuntu has the modules in packages of their own. */
function kernelPackages(distribution) {
  const meta = distribution === 'ubuntu' ? 'linux-image-generic' : 'linux-image-amd64';
  const partsOf = (name) =>
    execFileSync('apt-cache', ['depends', name], textOutput).match(/(?<=Depends: )linux-(image|modules)-\S+/g) ?? [];
  const parts = partsOf(meta);
  const image = parts.find((name) => name.startsWith('linux-image-'));
  if (image === undefined) throw new Error(`apt does not know ${meta}`);
  return [...parts, ...partsOf(image)];
}

/** Extracts packages into `node_modules/.cache/orrery/<folder>` without installing them. A failure is only reported. */
async function unpack(root, folder, packageNames) {
  const target = join(root, 'node_modules/.cache/orrery', folder);
  if (existsSync(target) || !onPath('apt-get') || !onPath('dpkg-deb')) return;
  mkdirSync(dirname(target), { recursive: true });
  // Renamed at the end, so that an interrupted run is not taken for a complete one.
  const draft = mkdtempSync(`${target}-`);
  try {
    say(`unpacking ${folder} for the tests`);
    const hasLists = readdirSync('/var/lib/apt/lists').some((name) => /(Packages|\.lz4)$/.test(name));
    if (process.getuid?.() === 0 && !hasLists) await run('apt-get', ['update', '-qq']);
    await run('apt-get', ['download', '-qq', ...packageNames()], { cwd: draft });
    for (const file of readdirSync(draft)) await run('dpkg-deb', ['--extract', file, 'files'], { cwd: draft });
    renameSync(join(draft, 'files'), target);
  } catch (error) {
    say(`${error.message}; continuing without ${folder}`);
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}
