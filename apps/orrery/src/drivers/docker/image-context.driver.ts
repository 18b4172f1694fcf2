import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdtempDisposableSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type TarMember, writeTar } from '@orrery/runtime/tar';
import { ownRoot } from '../../host/own-package.ts';

/** Within the build context. */
export const dockerfilePath = 'dist/apps/orrery/docker/Dockerfile';

/** At the top of the build context, where the Dockerfile expects it. */
const caFile = 'host-cas.pem';
/** For the Dockerfile's `APT_OPTIONS`. */
export const aptTrustsHost = `-oAcquire::https::CaInfo=/tmp/build/${caFile}`;

/** Only a checkout has it. Its own bundles need the compiler's output and `node_modules` beside them. */
const releaseBundler = 'tools/pack/command-files.ts';
/** What the package has for importers, and its compile cache, which is the host's. */
const notForImage = /^types$|\/programs\/(compiled$|product\.)/;
/** Parts are named after their content by the files that import them, and the launcher's script is made of parts. */
const followsFromOthers = /\/(part-\w+|launcher-script)\.js$/;

/** Changes with the image's content. Bundles nothing, and reads little. */
export function contextDigest(root = ownRoot): string {
  const paths = isCheckout(root)
    ? checkoutInputs(root)
    : filesBelow(root).filter((path) => !followsFromOthers.test(path));
  const hash = createHash('sha256');
  for (const path of paths) hash.update(`${path}\0`).update(readFileSync(join(root, path)));
  return hash.digest('hex').slice(0, 12);
}

/** The build context as a tar archive: the part of the package's directory that the image needs, and the CAs that its build trusts. */
export async function imageContext(root = ownRoot, cas = ''): Promise<Uint8Array> {
  if (!isCheckout(root)) return archiveOf(root, join(root, '..'), cas);
  using dist = mkdtempDisposableSync(join(tmpdir(), 'orrery-image-'));
  await promisify(execFile)(process.execPath, [join(root, releaseBundler), dist.path]);
  return archiveOf(dist.path, root, cas);
}

function isCheckout(root: string): boolean {
  return existsSync(join(root, releaseBundler));
}

/** The compiler records the digest of each source file. */
function checkoutInputs(root: string): string[] {
  const projects = ['apps', 'libs'].flatMap((kind) => readdirSync(join(root, kind)).map((name) => `${kind}/${name}`));
  const directories = ['apps/orrery/bin', 'apps/orrery/docker', 'apps/dashboard/web', 'tools/bundle'];
  return [
    'package-lock.json',
    ...projects.map((project) => `${project}/dist/.tsbuildinfo`).filter((path) => existsSync(join(root, path))),
    ...directories.flatMap((directory) => filesBelow(root, directory)),
  ];
}

function archiveOf(dist: string, licenses: string, cas: string): Uint8Array {
  const file = (path: string, source: string): TarMember => ({ path, type: 'file', content: readFileSync(source) });
  return writeTar([
    ...['LICENSE', 'NOTICE'].map((name) => file(name, join(licenses, name))),
    ...filesBelow(dist).map((path) => file(`dist/${path}`, join(dist, path))),
    ...(cas ? [{ path: caFile, type: 'file', content: Buffer.from(cas) } as const] : []),
  ]);
}

/** Relative to `root`, sorted, and with forward slashes on every platform. */
function filesBelow(root: string, directory = ''): string[] {
  return readdirSync(join(root, directory), { withFileTypes: true })
    .flatMap((entry) => {
      const path = directory === '' ? entry.name : `${directory}/${entry.name}`;
      if (notForImage.test(path)) return [];
      return entry.isDirectory() ? filesBelow(root, path) : [path];
    })
    .sort();
}
