import { existsSync, readdirSync, statSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { ORRERY_VERSION } from '@orrery/service';
import { packOwnPackage } from './own-package.driver.ts';
import { projectFiles } from './project-files.ts';
import { NewControllerError, projectNames } from './project-names.ts';

/** Writes the project of an operator for the kind `name` into `folder`, which is new or empty. Throws `NewControllerError`, and then leaves nothing. */
export async function newController(
  name: string,
  folder: string,
  say: (line: string) => void,
  hasEvents = false,
): Promise<void> {
  const names = projectNames(name);
  const root = resolve(folder);
  if (existsSync(root) && !isEmptyFolder(root)) {
    throw new NewControllerError(`${root} exists and is not an empty directory: choose another name`);
  }
  const files = projectFiles(names, `vendor/orrery-${ORRERY_VERSION}.tgz`, hasEvents);
  await write(root, files);
  say(`wrote ${names.operator} to ${root}`);
  say(`  src/kind.ts              the kind ${names.kind}`);
  say('  src/reconciler.ts        what becomes of each');
  say('  src/reconciler.test.ts   its test, in a whole cluster');
  say('  src/service.ts           the operator as a service, for orrery up --service');
  if (hasEvents) say('  src/ledger.ts            a second service, which consumes the events of proto/changes.proto');
  say('  experiment.yaml          what must hold under faults, for npm run chaos');
  say('  orrery.yaml              the cluster that orrery up starts in that directory');
  say('  README.md                how to run it, with manifests.yaml and Dockerfile');
  say('next, in that directory: npm install && npm test');
}

/** A fresh repository counts as empty. */
function isEmptyFolder(path: string): boolean {
  return statSync(path).isDirectory() && readdirSync(path).every((entry) => entry === '.git');
}

async function write(root: string, files: Readonly<Record<string, string>>): Promise<void> {
  const made: (string | undefined)[] = [];
  try {
    made.push(await mkdir(join(root, 'vendor'), { recursive: true }));
    await packOwnPackage(join(root, 'vendor'));
    for (const [name, text] of Object.entries(files)) {
      const path = join(root, name);
      made.push(await mkdir(dirname(path), { recursive: true }), path);
      await writeFile(path, text);
    }
  } catch (cause) {
    for (const path of made) if (path !== undefined) await rm(path, { recursive: true, force: true });
    throw new NewControllerError(`${root} could not be written: ${(cause as Error).message}`, { cause });
  }
}
