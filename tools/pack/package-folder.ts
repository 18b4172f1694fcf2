import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { bundlePackage } from './bundle-package.ts';
import { writeDeclarations } from './declarations.ts';
import { builtInsImport } from './node-20/older-node.ts';
import { manualFolder, writeManual } from './package-manual.ts';

const root = join(import.meta.dirname, '../..');
/** The oldest versions of Node that `require` ES modules. */
const oldestNode = '^20.19 || >=22.12';
/** The checkout's `package.json` names this file too, as `orrery-cli`, for installations from git (docs/adr/0030). */
const command = 'bin/orrery.mjs';
/** Files of the checkout that modules or users look for, in the same places. */
const files = ['apps/orrery/bin/orrery.js', 'k8s-manifests/examples/hello.yaml', 'proto/orrery'];

/**
 * Makes the package that people install, in `folder`, from what `npm run build` has written. Replaces `package.json`, `README.md`, `bin`, `dist` and `docs` there; what else is in the
 * folder is not touched and not packed.
 */
export async function makePackageFolder(folder: string): Promise<void> {
  const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as Record<string, unknown>;
  const dist = join(folder, 'dist');
  rmSync(dist, { recursive: true, force: true });
  mkdirSync(dist, { recursive: true });
  const doors = await bundlePackage(dist);
  writeDeclarations(folder, doors);
  writeManual(folder);
  cpSync(join(import.meta.dirname, 'command.mjs'), join(folder, command));
  for (const path of files) cpSync(join(root, path), join(dist, path), { recursive: true });
  for (const file of ['load.cjs', 'foreign-errors.cjs', 'node-version.cjs'])
    cpSync(join(import.meta.dirname, file), join(dist, file));
  // The doors are CommonJS, which every runner can load; the programs are ES modules.
  writeJson(join(dist, 'package.json'), { type: 'module', imports: builtInsImport });
  writeJson(join(dist, 'types/package.json'), { type: 'commonjs' });
  writeJson(join(folder, 'package.json'), installable(manifest, doors));
  const loader = createRequire(import.meta.url)(resolve(dist, 'load.cjs')) as { door(name: string): object };
  for (const door of doors) writeFileSync(join(folder, `${door}.js`), doorFile(door, Object.keys(loader.door(door))));
}

/** CommonJS, whose names importers can read without running it: for them there is the line that never runs. */
function doorFile(door: string, names: readonly string[]): string {
  const listed = [...names].sort().join(', ');
  return `'use strict';\nmodule.exports = require('./dist/load.cjs').door('${door}');\n0 && (module.exports = { ${listed} });\n`;
}

function installable(
  { name, version, description, license }: Record<string, unknown>,
  doors: readonly string[],
): object {
  const exported = doors.map((door) => [`./${door}`, { types: `./${door}.d.ts`, default: `./${door}.js` }]);
  return {
    name,
    version,
    description,
    license,
    keywords: ['kubernetes', 'testing', 'controller', 'operator', 'envtest'],
    engines: { node: oldestNode },
    bin: { orrery: command, 'orrery-cli': command },
    exports: { ...Object.fromEntries(exported), './package.json': './package.json' },
    files: ['bin', 'dist', manualFolder, ...doors.flatMap((door) => [`${door}.js`, `${door}.d.ts`])],
  };
}

function writeJson(path: string, value: object): void {
  writeFileSync(path, `${JSON.stringify(value, undefined, 2)}\n`);
}
