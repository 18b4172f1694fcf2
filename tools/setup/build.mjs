/** `npm run build`. Plain JavaScript, so that an older Node gets as far as the version check. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { exitOnOlderNode } from '../../apps/orrery/bin/node-version.cjs';
import { returningFilesToCaller } from './sudo-caller.mjs';

exitOnOlderNode();

const root = fileURLToPath(new URL('../..', import.meta.url));
const steps = [
  'nx run-many -t generate --outputStyle=static',
  'tsc -b',
  'node tools/bundle/bundle-packages.ts',
  'node tools/bundle/bundle-programs.ts',
];

const [code] = await returningFilesToCaller(root, () =>
  once(spawn(steps.join(' && '), { cwd: root, shell: true, stdio: 'inherit' }), 'close'),
);
process.exitCode = code ?? 1;
