/**
 * Builds the image of each service and of NATS into one archive, without a daemon. Needs what `npm run build` makes.
 *
 *   node tools/deploy/images.ts [FILE]
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, relative } from 'node:path';
import { buildImages, type ImageRecipe } from '@orrery/container-runtime';
import { machineProgramFiles } from '@orrery/orrery';
import { ORRERY_VERSION } from '@orrery/service';
import { bundlePrograms, programsFolder } from '../pack/bundle-package.ts';
import { components, dataFolder, imageOf, userId } from './components.ts';

type Files = ImageRecipe['files'];

const root = join(import.meta.dirname, '../..');
const home = '/opt/orrery';
const [target = join(root, 'dist/images.tar')] = process.argv.slice(2);

const broker = [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin']
  .map((folder) => join(folder, 'nats-server'))
  .find(existsSync);
if (process.platform !== 'linux' || broker === undefined) {
  process.stderr.write("images are made of this machine's programs: it must run Linux and have nats-server\n");
  process.exit(1);
}

const user: Files = {
  '/etc/passwd': { content: `orrery:x:${userId}:${userId}::${dataFolder}:/bin/false\n` },
  // Docker gives a new volume the mode of this folder.
  [dataFolder]: { folderMode: 0o1777 },
};
const nats = { baseLayers: [user], files: await machineProgramFiles(broker), entrypoint: ['nats-server', '--config'] };
const service = { baseLayers: [user, await machineProgramFiles(process.execPath)], files: await programFiles() };
const recipes = components.flatMap(({ programs }) => programs).map(recipeOf);
const archive = buildImages(recipes);
mkdirSync(dirname(target), { recursive: true });
writeFileSync(target, archive);
const lines = recipes.map(({ reference }) => `  ${reference}\n`);
process.stdout.write(`${target} (${Math.round(archive.length / 1e6)} MB):\n${lines.join('')}`);

function recipeOf(program: string): ImageRecipe {
  return {
    ...(program === 'nats' ? nats : { ...service, entrypoint: ['node', `${home}/${programsFolder}/${program}.js`] }),
    reference: imageOf(program),
    user: `${userId}:${userId}`,
    labels: {
      'org.opencontainers.image.title': `Orrery ${program}`,
      'org.opencontainers.image.version': ORRERY_VERSION,
    },
  };
}

/** The bundles of all services, which have most of their parts in common. */
async function programFiles(): Promise<Files> {
  const folder = mkdtempSync(join(tmpdir(), 'orrery-images-'));
  try {
    await bundlePrograms(folder);
    writeFileSync(join(folder, 'package.json'), '{"type":"module"}\n');
    writeFileSync(join(folder, 'sbom.cdx.json'), billOfMaterials());
    const paths = readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => join(parentPath, name));
    return Object.fromEntries(
      paths.map((path) => [join(home, relative(folder, path)), { content: readFileSync(path) }]),
    );
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The npm packages as CycloneDX, without the time, the serial number and the checkout's name, which would change the digest. */
function billOfMaterials(): string {
  const args = ['sbom', '--sbom-format=cyclonedx', '--omit=dev', '--package-lock-only'];
  const bill = JSON.parse(execFileSync('npm', args, { cwd: root, encoding: 'utf8', maxBuffer: 1 << 26 })) as object;
  return JSON.stringify({ ...bill, serialNumber: undefined, metadata: undefined, dependencies: undefined });
}
