import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { onPath } from './on-path.mjs';
import { run, say } from './run.mjs';

/** Those entries of `debian-packages.mjs` that this machine lacks. */
export function missingPackages(entries) {
  return entries.filter(({ name, program, paths }) => {
    if (program !== undefined) return !onPath(program, ['/usr/sbin', '/sbin']);
    if (paths !== undefined) return !paths.some((path) => existsSync(path));
    const { stdout } = spawnSync('dpkg-query', ['--status', name], {
      encoding: 'utf8',
    });
    return !/^Status: .* installed$/m.test(stdout ?? '');
  });
}

/** All at once, or else one by one, and then a failure is only reported: not every release of Debian or Ubuntu has every package. */
export async function installDebianPackages(entries) {
  if (entries.length === 0) return;
  say(`installing Debian packages:\n${entries.map(({ name, why }) => `  ${name}: ${why}`).join('\n')}`);
  await run('apt-get', ['update', '-qq']).catch(({ message }) =>
    say(`${message}; using the package lists as they are`),
  );
  await install(entries).catch(async () => {
    for (const entry of entries)
      await install([entry]).catch(({ message }) => say(`${message}; continuing without ${entry.name}`));
  });
}

/** Debian starts and enables a package's service. These would listen without a password, and Orrery starts its own. */
async function install(entries) {
  const services = entries.flatMap(({ service }) => service ?? []);
  // With this variable systemctl ignores `start`; unlike a policy-rc.d, it leaves nothing behind when set-up is killed.
  const env = { DEBIAN_FRONTEND: 'noninteractive', ...(services.length > 0 && { SYSTEMD_OFFLINE: '1' }) };
  await run('apt-get', ['install', '-y', '-qq', '--no-install-recommends', ...entries.map(({ name }) => name)], {
    env,
    isQuiet: true,
  });
  if (!onPath('systemctl')) return;
  for (const service of services)
    await run('systemctl', ['--quiet', 'disable', service]).catch(({ message }) =>
      say(`${message}; ${service} will start at the next boot`),
    );
}
