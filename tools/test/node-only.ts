import { mkdirSync, symlinkSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';

/**
 * The environment of the quick tier, in `directory`: an empty home, and on `PATH` only Node, `sh` and the checkout's packages. So it runs the same tests in the
 * same way on every host, and a test with an undeclared need fails for its author too.
 */
export function nodeOnlyEnvironment(directory: string): NodeJS.ProcessEnv {
  const [bin, home] = [join(directory, 'bin'), join(directory, 'home')];
  for (const path of [bin, home]) mkdirSync(path);
  symlinkSync(process.execPath, join(bin, 'node'));
  symlinkSync('/bin/sh', join(bin, 'sh'));
  const intoHome = Object.keys(process.env).filter((name) => /^(XDG_|SUDO_|KUBECONFIG$)/.test(name));
  return {
    ...Object.fromEntries(intoHome.map((name) => [name, undefined])),
    PATH: [bin, resolve('node_modules/.bin')].join(delimiter),
    HOME: home,
  };
}
