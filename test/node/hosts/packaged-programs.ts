import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { condaInstaller } from '../../../tools/setup/conda-packages.mjs';
import { builtOnce } from '../../../tools/test/built-once.ts';
import { run, succeeded } from '../../support/orrery-command.ts';

const timeoutMs = 300_000;

/** Paths in Debian's pool, and their SHA-256. By address, because reading the index of another release costs more than a probe. */
const debianFiles = {
  'runc 1.1': [
    'r/runc/runc_1.1.5%2bds1-1%2bdeb12u1_amd64.deb',
    'a00351f8c0318de0b424ecf5cd0fdb69880a89f3511cae4f6fff7de3e57881c5',
  ],
  'CNI plugins 0.9': [
    'g/golang-github-containernetworking-plugins/containernetworking-plugins_0.9.0-1%2bb6_amd64.deb',
    '093d38f8d40d2581546ce893cf43ac537085cbade5ba306b41d6fff5283f93dc',
  ],
  bindfs: ['b/bindfs/bindfs_1.14.7-1_amd64.deb', '0f6ed12364c3530d23ecb07f3df61b3267c73db595cffa587e1c0badc5684f1c'],
  libfuse2: [
    'f/fuse/libfuse2_2.9.9-6%2bb1_amd64.deb',
    'df32b8f65d819f854e096896890d6ad632b6e520977bb120bb3143b4c66e2fcd',
  ],
} as const;

/** The directory with the files of a Debian package, which is not installed. */
export function debianPackage(name: keyof typeof debianFiles): Promise<string> {
  const [path, sum] = debianFiles[name];
  return builtOnce({ kind: `debian-${name.replaceAll(' ', '-')}`, inputs: [], settings: [sum] }, async (directory) => {
    const [url, file] = [`http://deb.debian.org/debian/pool/main/${path}`, join(directory, 'package.deb')];
    succeeded(await run('/usr/lib/apt/apt-helper', ['download-file', url, file, `SHA256:${sum}`], { timeoutMs }));
    succeeded(await run('dpkg-deb', ['--extract', file, directory]));
    rmSync(file);
  });
}

/** The prefix into which a package of conda-forge is installed. */
export async function condaPackage(name: string, version: string): Promise<string> {
  const built = await builtOnce({ kind: `conda-${name}`, inputs: [], settings: [version] }, async (directory) => {
    const args = ['create', '-y', '-q', '-p', join(directory, 'prefix'), '--override-channels', '-c', 'conda-forge'];
    const installer = condaInstaller();
    if (!installer) throw new Error(`${name} comes from conda-forge: put micromamba on PATH`);
    succeeded(await run(installer, [...args, `${name}=${version}`], { timeoutMs }));
  });
  return join(built, 'prefix');
}
