import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { zstdDecompressSync } from 'node:zlib';
import { repository, run, succeeded } from '../../support/orrery-command.ts';

/** The distribution's kernel, which `tools/setup --long` unpacks without installing it. */
export const kernelFolder = join(repository, 'node_modules/.cache/orrery/linux-image');

/** What `init.sh` needs. All other modules are loaded on demand, as on a user's machine. */
const bootModules = [
  'virtio_pci',
  'virtio_blk',
  'virtio_console',
  '9pnet_virtio',
  '9p',
  'crc32c_generic',
  'ext4',
  'overlay',
  'dummy',
];

const agentUnit = `[Unit]
DefaultDependencies=no
Wants=systemd-journald.service systemd-sysctl.service
After=systemd-journald.service systemd-sysctl.service
SuccessAction=poweroff-immediate
FailureAction=poweroff-immediate

[Service]
ExecStart="${process.execPath}" "${join(import.meta.dirname, 'guest-agent.mjs')}"
StandardOutput=journal+console
OOMPolicy=continue
`;

export interface BootFiles {
  readonly kernel: string;
  readonly initramfs: string;
  /** An empty ext4 image for all that the guest writes. */
  readonly disk: string;
}

/** Writes what qemu boots from into the folder. */
export async function writeBootFiles(folder: string): Promise<BootFiles> {
  if (!existsSync(kernelFolder))
    throw new Error(
      `${kernelFolder} is missing: on Debian or Ubuntu for x86-64, \`node tools/setup/main.mjs --tests --long\` unpacks it`,
    );
  const [version = ''] = readdirSync(join(kernelFolder, 'lib/modules'));
  const [tree, initramfs, disk] = [join(folder, 'tree'), join(folder, 'initramfs'), join(folder, 'disk')];
  for (const name of ['bin', 'modules']) mkdirSync(join(tree, name), { recursive: true });
  for (const [index, path] of (await modulesInLoadOrder(version)).entries())
    writeFileSync(join(tree, 'modules', `${String(index).padStart(2, '0')}-${basename(path, '.zst')}`), moduleAt(path));
  copyFileSync('/bin/busybox', join(tree, 'bin/busybox'));
  copyFileSync(join(import.meta.dirname, 'init.sh'), join(tree, 'init'));
  writeFileSync(join(tree, 'kernel-folder'), realpathSync(kernelFolder));
  writeFileSync(join(tree, 'guest-agent.service'), agentUnit);
  const archive = 'cd "$1" && chmod +x init && find . | busybox cpio -o -H newc > "$2"';
  succeeded(await run('sh', ['-c', archive, 'sh', tree, initramfs]));
  succeeded(await run('/sbin/mkfs.ext4', ['-q', '-E', 'lazy_itable_init=0', disk, '8G']));
  return { kernel: join(kernelFolder, `boot/vmlinuz-${version}`), initramfs, disk };
}

/** Ubuntu compresses its modules, which BusyBox's insmod does not expect. */
function moduleAt(path: string): Buffer {
  return path.endsWith('.zst') ? zstdDecompressSync(readFileSync(path)) : readFileSync(path);
}

async function modulesInLoadOrder(version: string): Promise<string[]> {
  // The package leaves its index of modules to the installation.
  if (!existsSync(join(kernelFolder, 'lib/modules', version, 'modules.dep.bin')))
    succeeded(await run('/sbin/depmod', ['--basedir', kernelFolder, version]));
  const options = ['--dirname', kernelFolder, '--set-version', version, '--show-depends', '--all'];
  const listed = succeeded(await run('/sbin/modprobe', [...options, ...bootModules]));
  return [...new Set([...listed.matchAll(/^insmod (.+\.ko(?:\.zst)?)/gm)].map(([, path = '']) => path))];
}
