import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { installedOnce } from '../../tools/pack/user-project.ts';
import { builtOnce } from '../../tools/test/built-once.ts';
import { dockerfile } from './dockerfile.ts';

/** What Debian's slim image has and a cluster uses. */
const basePackages =
  'base-files bash bsdutils coreutils dash debianutils dpkg findutils grep gzip hostname libc-bin libc6 libstdc++6 mawk mount perl-base sed tar util-linux';

/** Does by hand what the Dockerfile and the packages' scripts do. */
const build = String.raw`cd "$1"; node=$2; dist=$3; plugins=$4; shift 4
mkdir -p own/{etc/alternatives,mnt,opt/orrery,proc,root,run,sys,usr/local/bin,var/lib/dpkg/alternatives}
mkdir -m 1777 own/tmp own/var/tmp; ln -s /run own/var/run
cp -r "$dist" own/opt/orrery/dist
ln -s /opt/orrery/dist/apps/orrery/bin/orrery.js own/usr/local/bin/orrery
cp /usr/share/base-passwd/passwd.master own/etc/passwd; cp /usr/share/base-passwd/group.master own/etc/group
cp /var/lib/dpkg/alternatives/ip{,6}tables own/var/lib/dpkg/alternatives
mkdir own/usr/{bin,sbin}; ln -s mawk own/usr/bin/awk; ln -s which.debianutils own/usr/bin/which
for name in ip{,6}tables{,-save,-restore}; do
  ln -s /etc/alternatives/$name own/usr/sbin; ln -s /usr/sbin/$(echo $name | sed 's/tables/&-nft/') own/etc/alternatives/$name
done
{
  dpkg-query --listfiles "$@" | grep ^/ | sed -E 's#^/(bin|sbin|lib|lib64)/#/usr&#' |
    grep -Ev '^/\.$|^/(dev|proc|run|sys|tmp|var)(/|$)|^/usr/share/(doc|info|locale|man)|/gconv/|/cni/'
  for name in $plugins; do echo /usr/lib/cni/$name; done
} | sort -u > listed
# The libraries that the binaries load, instead of all that their packages depend on. The image has no ld.so.conf.
export LD_LIBRARY_PATH=/usr/lib/$(uname -m)-linux-gnu
grep -E '/(s?bin|cni|xtables)/' listed | { xargs ldd "$node" 2>/dev/null || :; } | grep -oP '(?<=\s)/\S+(?= \(0x)' | sort -u |
  sed -E 's#^/lib(64)?/#/usr&#' > libraries
{ cat listed libraries; xargs realpath < libraries; echo /etc/protocols; } | sort -u |
  while read -r path; do if [ -e "$path" -a ! -e "own$path" ]; then echo ".$path"; fi; done > paths
tar -cf files.tar -C own . -C / --no-recursion -T "$PWD/paths"
tar -rf files.tar --transform='s#.*#./usr/local/bin/node#' -hC "$(dirname "$node")" "$(basename "$node")"
rm -r own listed libraries paths`;

const path = 'ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** For `docker import`, before the image's name. */
export async function importArguments(): Promise<string[]> {
  return [...[path, ...dockerfile.configuration].map((line) => `--change=${line}`), await driverImageFiles()];
}

/**
 * A tar file for `docker import` with what the Dockerfile would install, from this host's Debian packages, in a tenth of a build's time.
 * It has the real entrypoint and the release bundles.
 */
async function driverImageFiles(): Promise<string> {
  const packages = [...basePackages.split(' '), ...dockerfile.packages];
  const dist = join(await installedOnce(), 'node_modules/orrery/dist');
  const settings = [process.execPath, dist, dockerfile.cniPlugins.join(' '), ...packages];
  const directory = await builtOnce({ kind: 'driver-image', inputs: [], settings: [build, ...settings] }, (draft) =>
    promisify(execFile)('bash', ['-eo', 'pipefail', '-c', build, 'bash', draft, ...settings], {
      env: { ...process.env, NODE_OPTIONS: '' },
    }),
  );
  return join(directory, 'files.tar');
}
