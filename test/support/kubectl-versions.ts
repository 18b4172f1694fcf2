import { existsSync, mkdirSync, readdirSync, realpathSync, symlinkSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { onPath } from '../../tools/setup/on-path.mjs';
import { repository } from './orrery-command.ts';

const cache = join(repository, 'node_modules/.cache/orrery');

/** A kubectl on this machine. */
export interface Kubectl {
  /** As the test's name shows it. */
  readonly label: string;
  readonly path: string;
}

/** Debian's kubectl, which set-up unpacks beside whatever the machine has, and all that the machine has, oldest first. Never empty, so that tests can be listed as skipped. */
export function kubectlVersions(): Kubectl[] {
  const debian = join(cache, 'kubernetes-client/usr/bin/kubectl');
  const found: Kubectl[] = existsSync(debian) ? [{ label: "Debian's kubectl", path: debian }] : [];
  const typed = onPath('kubectl');
  if (typed === undefined) return [{ label: 'kubectl', path: 'kubectl' }];
  const real = realpathSync(typed);
  const siblings = readdirSync(dirname(real))
    .filter((name) => /^kubectl\.\d/.test(name))
    .sort();
  if (siblings.length === 0) return [...found, { label: 'kubectl', path: real }];
  return [...found, ...siblings.map((name) => ({ label: name, path: namedKubectl(join(dirname(real), name)) }))];
}

/** The newest kubectl, and in the long tests the oldest as well. */
export function triedKubectls(): Kubectl[] {
  const all = kubectlVersions();
  const isLong = process.env.ORRERY_TEST_LONG !== undefined;
  return all.filter((_, index) => index === all.length - 1 || (isLong && index === 0));
}

/** The newest; `kubectl` itself where there is none at all. Where versions lie side by side, the one on PATH would only start one of them. */
export function kubectlPath(): string {
  return kubectlVersions().at(-1)?.path ?? 'kubectl';
}

/** `PATH`, on which `kubectl` is `kubectlPath()` wherever that is one of our links. */
export function pathWithKubectl(): string | undefined {
  const directory = dirname(kubectlPath());
  return directory.startsWith(join(cache, 'kubectls')) ? directory + delimiter + process.env.PATH : process.env.PATH;
}

/** A link of that name to a program such as `kubectl.1.33`: kubectl owns fields under the name by which it was started. */
function namedKubectl(program: string): string {
  const link = join(cache, 'kubectls', program, 'kubectl');
  mkdirSync(dirname(link), { recursive: true });
  try {
    symlinkSync(program, link);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
  return link;
}
