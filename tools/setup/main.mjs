/**
 * Brings a fresh machine to where Orrery builds and runs: npm packages, and as root the Debian packages that are missing. It runs before
 * anything is installed, and must tell an older Node that it is too old, so it is plain JavaScript without dependencies.
 *
 *   node tools/setup/main.mjs [--npm-only | --tests [--long] [--no-npm]]
 */
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { exitOnOlderNode } from '../../apps/orrery/bin/node-version.cjs';
import { installDebianPackages, missingPackages } from './apt.mjs';
import { provideCondaPackages } from './conda-packages.mjs';
import { packagesOf } from './debian-packages.mjs';
import { distribution } from './distribution.mjs';
import { installNpmPackages } from './npm-packages.mjs';
import { onPath } from './on-path.mjs';
import { say } from './run.mjs';
import { returningFilesToCaller } from './sudo-caller.mjs';
import {
  unpackFirewalls,
  unpackKernel,
  unpackNewerDocker,
  unpackNewerNatsServer,
  unpackOldKubectl,
} from './unpacked-packages.mjs';

exitOnOlderNode();

const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');
const purposes = {
  run: !process.argv.includes('--npm-only'),
  test: process.argv.includes('--tests'),
  long: process.argv.includes('--long'),
};

const begin = performance.now();
// Side by side: one waits for the network and the disk while the other computes.
const outcomes = await returningFilesToCaller(root, () =>
  Promise.allSettled([
    process.argv.includes('--no-npm') || installNpmPackages(root),
    purposes.test ? provideForTests() : provideDebianPackages(),
  ]),
);
const failures = outcomes.filter(({ status }) => status === 'rejected');
for (const { reason } of failures) say(reason.message);
if (failures.length > 0) process.exitCode = 1;
else say(`done in ${((performance.now() - begin) / 1000).toFixed(1)} s`);

/** A cluster runs without any of them, and `orrery doctor` says what each would add: so there is advice only for the tests. */
async function provideDebianPackages() {
  const missing = () => missingPackages(packagesOf(distribution()).filter((entry) => purposes[entry.for]));
  if (process.getuid?.() === 0 && onPath('apt-get')) return installDebianPackages(missing());
  const names = purposes.test ? missing().map(({ name }) => name) : [];
  if (names.length > 0)
    say(`some tests will be skipped; as root on Debian or Ubuntu, this would install ${names.join(', ')}`);
}

async function provideForTests() {
  await provideCondaPackages(root, purposes);
  await provideDebianPackages();
  if (distribution() === 'debian') await Promise.all([unpackOldKubectl(root), unpackNewerNatsServer(root)]);
  if (!purposes.long) return;
  if (distribution() === 'debian') await unpackNewerDocker(root);
  await unpackKernel(root, distribution());
  await unpackFirewalls(root);
}
