import { lchownSync, lstatSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'];

/**
 * Runs `work`. Under sudo, in a checkout of the calling user, what root has installed and built then becomes that user's, also after a failure or Ctrl-C:
 * their next `npm run build` must be able to replace it.
 */
export async function returningFilesToCaller(root, work) {
  const [uid, gid] = [Number(process.env.SUDO_UID), Number(process.env.SUDO_GID)];
  if (process.getuid?.() !== 0 || !(uid > 0 && gid >= 0) || statSync(root).uid !== uid) return work();
  const returnFiles = () => {
    for (const path of outputs(root)) chownRootsFiles(path, uid, gid);
  };
  const interrupted = (signal) => {
    returnFiles();
    process.kill(process.pid, signal);
  };
  for (const signal of signals) process.once(signal, interrupted);
  try {
    return await work();
  } finally {
    returnFiles();
    for (const signal of signals) process.off(signal, interrupted);
  }
}

/** Never the whole checkout: a cluster's data folder may be in it, with the files of images and volumes. */
function outputs(root) {
  const packages = ['apps', 'libs'].flatMap((layer) =>
    readdirSync(join(root, layer), { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map(({ name }) => join(root, layer, name)),
  );
  return [
    join(root, 'node_modules'),
    join(root, '.nx'),
    ...packages.flatMap((folder) => ['dist', 'src/generated', 'node_modules'].map((name) => join(folder, name))),
  ];
}

/** Follows no symbolic link. */
function chownRootsFiles(path, uid, gid) {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  if (stats?.uid === 0) lchownSync(path, uid, gid);
  if (stats?.isDirectory()) for (const name of readdirSync(path)) chownRootsFiles(join(path, name), uid, gid);
}
