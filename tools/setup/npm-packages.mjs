import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { npmCommand } from './npm-command.mjs';
import { run, say } from './run.mjs';

/**
 * Installs what the lockfile says, unless this very lockfile has been installed already. Not `npm ci`: it refuses a lockfile that was
 * written where packages for other platforms could not be seen, as a registry mirror may hide them.
 */
export async function installNpmPackages(root) {
  const stamp = join(root, 'node_modules', '.orrery-lockfile');
  const text = readFileSync(join(root, 'package-lock.json'), 'utf8');
  const lockfile = createHash('sha256').update(text).digest('hex');
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === lockfile) return;
  say('installing npm packages');
  const readsShrinkwrap = Number.parseInt(npmOutput(root, '--version'), 10) < 12;
  if (readsShrinkwrap) {
    await installFromTarballs(root, JSON.parse(text)).catch(() => {
      say('trying again: this registry may keep its packages elsewhere');
      return npmInstall(root);
    });
  } else await npmInstall(root);
  writeFileSync(stamp, lockfile);
}

async function installFromTarballs(root, lockfile) {
  const registry = npmOutput(root, 'config', 'get', 'registry');
  // npm prefers this file to the lockfile, so it must not outlive the installation.
  const shrinkwrap = join(root, 'npm-shrinkwrap.json');
  const remove = () => rmSync(shrinkwrap, { force: true });
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'];
  const end = (signal) => {
    remove();
    process.kill(process.pid, signal);
  };
  for (const signal of signals) process.once(signal, end);
  try {
    writeFileSync(shrinkwrap, JSON.stringify(withTarballs(lockfile, registry)));
    await npmInstall(root);
  } finally {
    remove();
    for (const signal of signals) process.off(signal, end);
  }
}

async function npmInstall(root) {
  // SWC's install script would unpack its binary into the home directory.
  const cache = mkdtempSync(join(tmpdir(), 'orrery-setup-'));
  const options = { cwd: root, env: { SWC_NATIVE_BINDING_CACHE: cache } };
  try {
    await run(...npmCommand(['install', '--no-save', '--no-audit', '--no-fund', '--loglevel=error']), options);
  } finally {
    rmSync(cache, { recursive: true, force: true });
  }
}

function npmOutput(root, ...args) {
  return execFileSync(...npmCommand(args), { cwd: root, encoding: 'utf8' }).trim();
}

/**
 * A lockfile that also says where on `registry` each package lies. Ours names no registry, so npm would first read the list of all versions of
 * each package, which takes longer than the rest of the installation. The checksums stay, and npm checks them.
 */
function withTarballs(lockfile, registry) {
  const entries = Object.entries(lockfile.packages).map(([folder, entry]) => {
    if (entry.integrity === undefined || entry.resolved !== undefined) return [folder, entry];
    const name = entry.name ?? folder.split('node_modules/').at(-1);
    const resolved = `${registry.replace(/\/$/, '')}/${name}/-/${name.split('/').at(-1)}-${entry.version}.tgz`;
    return [folder, { ...entry, resolved }];
  });
  return { ...lockfile, packages: Object.fromEntries(entries) };
}
