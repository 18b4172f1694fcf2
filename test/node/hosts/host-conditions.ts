import { join } from 'node:path';
import { expect } from '@jest/globals';
import { cniPluginFolders } from '@orrery/runtime';
import { condaPackage, debianPackage } from './packaged-programs.ts';
import type { ProbedHost } from './probed-host.ts';

/** Something that other hosts have, made within a test machine. */
export interface HostCondition {
  readonly name: string;
  make(host: ProbedHost): Promise<unknown>;
  /** After the probe: throws unless the condition was in force. */
  verify(host: ProbedHost): Promise<void>;
}

const prints = (script: string, pattern: RegExp) => async (host: ProbedHost) =>
  expect(await host.print(script)).toMatch(pattern);

function runc(version: string, directory: (host: ProbedHost) => Promise<string>): HostCondition {
  return {
    name: `runc ${version}`,
    make: async (host) => host.provide('runc', join(await directory(host), 'runc')),
    verify: prints('runc --version; cat ~/calls/runc', new RegExp(`^runc version ${version}\\..* run .*--bundle`, 's')),
  };
}

export const oldRunc = runc('1.1', async () => join(await debianPackage('runc 1.1'), 'usr/sbin'));
export const newRunc = runc('1.4', async ({ machine }) => {
  const prefix = await condaPackage('runc', '1.4');
  // It needs its newer libseccomp, also in `runc init`, which gets no environment.
  await machine.asRoot(
    `mount --bind ${prefix}/lib/libseccomp.so.2 $(ldd ${prefix}/bin/runc | awk '/libseccomp/ { print $3 }')`,
  );
  return join(prefix, 'bin');
});

export const crun: HostCondition = {
  name: 'crun 1.27',
  async make(host) {
    const prefix = await condaPackage('crun', '1.27');
    // It executes a copy of itself in memory, which has no directory to find its libraries from.
    await host.provide('crun', `env LD_LIBRARY_PATH=${prefix}/lib ${prefix}/bin/crun`);
    // crun rejects a host with controllers in both versions of cgroups.
    await host.machine.asRoot('! mountpoint -q /sys/fs/cgroup/unified || umount /sys/fs/cgroup/unified');
    await host.run(`mkdir .orrery; echo '{ "defaultHandler": "crun" }' > .orrery/container-runtime.json`);
  },
  verify: prints('crun --version; cat ~/calls/crun', /^crun version 1\.27.* run .*--bundle/s),
};

/** They replace the plugins in every directory that Orrery searches. */
function cniPlugins(version: string, directory: () => Promise<string>, newestSpec: string): HostCondition {
  return {
    name: `CNI plugins ${version}`,
    make: async ({ machine }) =>
      machine.asRoot(
        `for folder in ${cniPluginFolders.join(' ')}; do [ ! -d $folder ] || mount --bind '${await directory()}' $folder; done`,
      ),
    async verify(host) {
      const bridge = await host.found('cni-plugins');
      const { supportedVersions } = JSON.parse(await host.print(`CNI_COMMAND=VERSION ${bridge}`));
      expect(supportedVersions.at(-1)).toBe(newestSpec);
      expect(await host.print(`cmp ${bridge} '${await directory()}/bridge'`)).toBe('');
    },
  };
}

export const oldCni = cniPlugins(
  '0.9',
  async () => join(await debianPackage('CNI plugins 0.9'), 'usr/lib/cni'),
  '0.4.0',
);
export const newCni = cniPlugins('1.3', async () => join(await condaPackage('cni-plugins', '1.3'), 'lib/cni'), '1.0.0');

export const legacyIptables: HostCondition = {
  name: 'iptables-legacy',
  async make(host) {
    for (const family of ['iptables', 'ip6tables'])
      for (const verb of ['', '-save', '-restore']) await host.provide(family + verb, `${family}-legacy${verb}`);
  },
  verify: prints('cat ~/calls/iptables-restore; iptables-restore --version', /--noflush.*\(legacy\)$/s),
};

/** `u::rwx,u:nobody:rwx,g::r-x,m::rwx,o::r-x` as the kernel stores it: a version, and then each entry's tag, permissions and ID. */
const acl = [
  '02000000',
  '01000700ffffffff',
  '02000700feff0000',
  '04000500ffffffff',
  '10000700ffffffff',
  '20000500ffffffff',
];

export const defaultAcl: HostCondition = {
  name: 'a default ACL',
  make: ({ machine }) => machine.shell(`setfattr -n system.posix_acl_default -v 0x${acl.join('')} ~ ~/disk`),
  verify: prints('mkdir new; ls -ld new', /^drwxrwxr-x\+/),
};

export const strictUmask: HostCondition = {
  name: 'umask 077',
  make: async (host) => host.profile.push('umask 077'),
  verify: prints('mkdir new; ls -ld new', /^drwx------/),
};

export const lockedFlags: HostCondition = {
  name: 'nosuid and nodev',
  make: ({ machine }) =>
    machine.asRoot(
      'mount --bind ~/disk ~/disk; mount -o remount,bind,nosuid,nodev ~/disk; mount -o remount,bind,nosuid,nodev,noexec /sys',
    ),
  verify: prints('findmnt -no OPTIONS -T .; findmnt -no OPTIONS /sys', /nosuid,nodev.*\n.*nosuid,nodev,noexec/),
};

export const noScript: HostCondition = {
  name: 'no script',
  // A whiteout, so that the file is absent and not just unusable.
  make: ({ machine }) =>
    machine.asRoot(
      'mkdir ~/hidden; mknod ~/hidden/script c 0 0; mount -t overlay -o lowerdir=$HOME/hidden:/usr/bin overlay /usr/bin',
    ),
  verify: prints('command -v script || echo absent', /^absent$/),
};

export const dataOnOverlay: HostCondition = {
  name: 'a data directory on overlayfs',
  make: ({ machine }) =>
    machine.asRoot(
      'cd; mkdir lower upper work; chown nobody: upper; mount -t overlay -o lowerdir=lower,upperdir=upper,workdir=work overlay disk',
    ),
  verify: prints('findmnt -no FSTYPE -T .', /^overlay$/),
};

export const dataOnFuse: HostCondition = {
  name: 'a data directory on FUSE',
  async make({ machine }) {
    const [bindfs, libfuse] = [await debianPackage('bindfs'), await debianPackage('libfuse2')];
    await machine.asRoot(
      `cd; mkdir below; chown nobody: below; LD_LIBRARY_PATH='${libfuse}/lib/x86_64-linux-gnu' '${bindfs}/usr/bin/bindfs' below disk`,
    );
  },
  verify: prints('findmnt -no FSTYPE -T .', /^fuse/),
};
