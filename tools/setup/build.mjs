/** `npm run build`. Plain JavaScript: in `npm run up` it starts on the machine's Node, and its steps find the pinned one on `PATH`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { returningFilesToCaller } from './sudo-caller.mjs';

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
