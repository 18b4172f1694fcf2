import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { sbomFile } from '@orrery/deploy';
import { bundleScript } from '../bundle/bundle-script.ts';
import { programsFolder, releaseIn } from '../bundle/destination.ts';
import { loadEntry } from '../bundle/load-product.cjs';
import { billOfMaterials } from './bill-of-materials.ts';
import { writeCommandFiles } from './command-files.ts';
import { writeDeclarations } from './declarations.ts';
import { exampleArchives } from './example-archives.ts';
import { changelog, helperFiles, licenseFiles, manualFolder, writeManual } from './package-manual.ts';
import { bundlePeerDoor, peer } from './peer-door.ts';

const root = join(import.meta.dirname, '../..');
/** The checkout's `package.json` names this file too, as `orrery-cli`, for installations from git (docs/adr/0025). */
const command = 'bin/orrery.mjs';
/** What runs before a bundle is loaded. */
const loaderFiles = [
  import.meta.resolve('../bundle/load-product.cjs'),
  import.meta.resolve('../bundle/cached-script.cjs'),
  import.meta.resolve('../bundle/foreign-errors.cjs'),
].map((url) => fileURLToPath(url));
/** What users import, below `dist`. */
const script = `${programsFolder}/product.js`;
const entries = readdirSync(join(import.meta.dirname, 'entries')).map((file) => ({
  specifier: basename(file, '.ts'),
  source: join(import.meta.dirname, 'entries', file),
}));

/**
 * Makes the package that people install, in `folder`, from what `npm run build` has written. Replaces `package.json`, `README.md`, `bin`, `dist`, `docs` and `clients` there; what else is in the
 * folder is not touched and not packed.
 */
export async function makePackageFolder(folder: string): Promise<void> {
  const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as Record<string, unknown>;
  const dist = resolve(folder, 'dist');
  rmSync(dist, { recursive: true, force: true });
  mkdirSync(dist, { recursive: true });
  await writeCommandFiles(dist);
  const ownEntries = entries.filter(({ specifier }) => specifier !== peer);
  const peerDoor = await bundlePeerDoor(join(import.meta.dirname, 'entries', `${peer}.ts`));
  await bundleScript(releaseIn(dist), script, [...ownEntries, ...peerDoor.entries]);
  writeFileSync(join(dist, sbomFile), billOfMaterials());
  for (const [name, archive] of Object.entries(exampleArchives())) writeFileSync(join(dist, name), archive);
  const doors = entries.map(({ specifier }) => specifier);
  writeDeclarations(folder, doors);
  writeManual(folder);
  cpSync(join(import.meta.dirname, 'command.mjs'), join(folder, command));
  for (const file of loaderFiles) cpSync(file, join(dist, basename(file)));
  // The doors are CommonJS, which every runner can load; the programs are ES modules.
  writeJson(join(dist, 'types/package.json'), { type: 'commonjs' });
  writeJson(join(folder, 'package.json'), installable(manifest, doors));
  for (const { specifier: door } of ownEntries)
    writeFileSync(join(folder, `${door}.js`), doorFile(door, Object.keys(loadEntry(join(dist, script), door))));
  writeFileSync(join(folder, `${peer}.js`), doorHead + peerDoor.code);
}

const doorHead = `'use strict';
const { problem } = require('./dist/apps/orrery/bin/node-version.cjs');
if (problem !== undefined) throw new Error(problem);
const bundle = require('node:path').join(__dirname, 'dist/${script}');
const productEntry = (name) => require('./dist/load-product.cjs').loadEntry(bundle, name);
`;

/** CommonJS, whose names importers can read without running it: for them there is the line that never runs. */
function doorFile(door: string, names: readonly string[]): string {
  const listed = [...names].sort().join(', ');
  return `${doorHead}module.exports = productEntry('${door}');
0 && (module.exports = { ${listed} });
`;
}

function installable(
  { name, version, description, license, engines }: Record<string, unknown>,
  doors: readonly string[],
): object {
  const exported = doors.map((door) => [`./${door}`, { types: `./${door}.d.ts`, default: `./${door}.js` }]);
  return {
    name,
    version,
    description,
    license,
    keywords: ['kubernetes', 'testing', 'controller', 'operator', 'envtest'],
    engines,
    // Any version: a range would make npm refuse the package in projects that have an older one for other tests.
    peerDependencies: { [peer]: '*' },
    peerDependenciesMeta: { [peer]: { optional: true } },
    // For Yarn: the scripts of `orrery envtest` and `orrery kind` run without its loader, and cannot read a zip.
    preferUnplugged: true,
    bin: { orrery: command, 'orrery-cli': command },
    exports: { ...Object.fromEntries(exported), './package.json': './package.json' },
    files: [
      'bin',
      'dist',
      changelog,
      manualFolder,
      ...helperFiles,
      ...licenseFiles,
      ...doors.flatMap((door) => [`${door}.js`, `${door}.d.ts`]),
    ],
  };
}

function writeJson(path: string, value: object): void {
  writeFileSync(path, `${JSON.stringify(value, undefined, 2)}\n`);
}
