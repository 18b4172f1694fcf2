import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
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

/** Debian 13's Docker, which has the containerd image store, and runs with Debian 12's libraries. */
export function unpackNewerDocker(root) {
  const names = ['containerd', 'docker-buildx', 'docker-cli', 'docker.io'];
  return unpack(root, 'newer-docker', () => names, process.env.ORRERY_TEST_DOCKER_SUITE ?? 'trixie');
}

/** Debian 14's nats-server, which is recent enough for several servers, and runs with Debian 12's libraries. */
export function unpackNewerNatsServer(root) {
  return unpack(root, 'newer-nats-server', () => ['nats-server'], 'forky');
}

/** Options of apt-get for another release of Debian, from this machine's mirror, with its lists in `directory`. */
async function optionsForSuite(suite, directory) {
  const targets = ['indextargets', '--no-release-info', '--format', '$(REPO_URI)', 'Identifier: Packages'];
  const mirror = execFileSync('apt-get', targets, textOutput).match(/^\S+\/debian\/?$/m)?.[0];
  if (mirror === undefined) throw new Error('apt knows no mirror of Debian');
  mkdirSync(join(directory, 'partial'), { recursive: true });
  const keyring = 'signed-by=/usr/share/keyrings/debian-archive-keyring.gpg';
  writeFileSync(`${directory}.list`, `deb [${keyring}] ${mirror} ${suite} main\n`);
  const settings = [
    `Dir::Etc::SourceList=${directory}.list`,
    'Dir::Etc::SourceParts=-',
    `Dir::State::Lists=${directory}`,
  ];
  const quick = ['Dir::Cache::pkgcache=', 'Dir::Cache::srcpkgcache=', 'Acquire::Languages=none'];
  const options = [...settings, ...quick].map((setting) => `-o${setting}`);
  await run('apt-get', ['update', '-qq', ...options]);
  return options;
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

/** Extracts packages into `node_modules/.cache/orrery/<folder>` without installing them, by default those of this machine's release. A failure is only reported. */
async function unpack(root, folder, packageNames, suite) {
  const target = join(root, 'node_modules/.cache/orrery', folder);
  if (existsSync(target) || !onPath('apt-get') || !onPath('dpkg-deb')) return;
  mkdirSync(dirname(target), { recursive: true });
  // Renamed at the end, so that an interrupted run is not taken for a complete one.
  const draft = mkdtempSync(`${target}-`);
  try {
    say(`unpacking ${folder} for the tests`);
    const hasLists = readdirSync('/var/lib/apt/lists').some((name) => /(Packages|\.lz4)$/.test(name));
    if (process.getuid?.() === 0 && !hasLists) await run('apt-get', ['update', '-qq']);
    const options = suite ? await optionsForSuite(suite, join(draft, 'lists')) : [];
    await run('apt-get', ['download', '-qq', ...options, ...packageNames()], { cwd: draft });
    for (const file of readdirSync(draft).filter((name) => !name.startsWith('lists')))
      await run('dpkg-deb', ['--extract', file, 'files'], { cwd: draft });
    renameSync(join(draft, 'files'), target);
  } catch (error) {
    say(`${error.message}; continuing without ${folder}`);
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}
