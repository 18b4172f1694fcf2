import { existsSync, mkdirSync, symlinkSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
import { onPath } from '../setup/on-path.mjs';

/** What scripts in tests may use. Linux and macOS always have them. */
const utilities =
  'sh cat cp dirname echo env false grep head id kill ln ls mkdir mkfifo mv printenv printf rm sed sleep tail touch tr true uname wc yes'.split(
    ' ',
  );

/**
 * The environment of the quick tier, in `directory`: an empty home, and on `PATH` only Node with npm, basic POSIX utilities and the checkout's packages. So it runs the same tests in the
 * same way on every host, and a test with an undeclared need fails for its author too.
 */
export function nodeOnlyEnvironment(directory: string): NodeJS.ProcessEnv {
  const [bin, home] = [join(directory, 'bin'), join(directory, 'home')];
  for (const path of [bin, home]) mkdirSync(path);
  symlinkSync(process.execPath, join(bin, 'node'));
  for (const name of utilities) {
    const path = onPath(name, ['/bin', '/usr/bin']);
    if (path !== undefined) symlinkSync(path, join(bin, name));
  }
  for (const name of ['npm', 'npx']) {
    // The one on `PATH` may be the shim of a version manager, which needs the user's home.
    const script = join(dirname(process.env.npm_execpath ?? ''), `${name}-cli.js`);
    const path = existsSync(script) ? script : onPath(name);
    if (path !== undefined) symlinkSync(path, join(bin, name));
  }
  const intoHome = Object.keys(process.env).filter((name) => /^(XDG_|SUDO_|KUBECONFIG$)/.test(name));
  return {
    ...Object.fromEntries(intoHome.map((name) => [name, undefined])),
    PATH: [bin, resolve('node_modules/.bin')].join(delimiter),
    HOME: home,
  };
}
