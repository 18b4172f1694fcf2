import { existsSync, readFileSync } from 'node:fs';

/** `ubuntu` for Ubuntu and its derivatives. Any other host is asked for Debian's packages. */
export function distribution(osRelease = '/etc/os-release') {
  const text = existsSync(osRelease) ? readFileSync(osRelease, 'utf8') : '';
  return /^ID(_LIKE)?=.*\bubuntu\b/m.test(text) ? 'ubuntu' : 'debian';
}
