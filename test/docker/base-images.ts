import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { builtOnce } from '../../tools/test/built-once.ts';
import { dockerfile } from './dockerfile.ts';

/** Where the base images look for Debian's packages: an address of the engine's network namespace. */
export const aptServer = { address: '192.0.2.80', port: 8080 };

/** Leaves out what Docker's slim images leave out, and has their settings of apt. */
const build = String.raw`cd "$1"; mkdir -p apt/partial
mmdebstrap --quiet --mode=root --variant=minbase --hook-dir=/usr/share/mmdebstrap/hooks/merged-usr \
  --dpkgopt=path-exclude=/usr/share/{doc,info,lintian,locale,man}/'*' \
  --dpkgopt='path-include=/usr/share/doc/*/copyright' --dpkgopt=force-unsafe-io \
  --aptopt='Dir::Cache::pkgcache ""; Dir::Cache::srcpkgcache ""' \
  --customize-hook="APT_CONFIG=\$MMDEBSTRAP_APT_CONFIG apt-get -qq install --download-only -o Dir::Cache::archives=$PWD/apt $2" \
  bookworm root
printf '#!/bin/sh\nexit 101\n' > root/usr/sbin/policy-rc.d; chmod 755 root/usr/sbin/policy-rc.d
echo "deb [trusted=yes] $3 ./" > root/etc/apt/sources.list
rm root/etc/{hostname,resolv.conf}
tar -cf debian.tar -C root --exclude='./dev/*' .; rm -rf --one-file-system root
cd apt
for file in *.deb; do
  name=$(echo "$file" | tr % _); [ "$name" = "$file" ] || mv "$file" "$name"
  dpkg-deb --field "$name"
  printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' "$name" "$(stat -c %s "$name")" "$(sha256sum < "$name" | cut -c-64)"
done > Packages`;

/** A directory with `debian.tar`, the files of a minimal Debian, and `apt`, a repository with all that the Dockerfile installs. Downloads from Debian's mirror. */
function baseImageFiles(): Promise<string> {
  const settings = [dockerfile.packagesOfAllStages.join(' '), `http://${aptServer.address}:${aptServer.port}`];
  return builtOnce({ kind: 'docker-bases', inputs: [], settings: [build, ...settings] }, (directory) =>
    promisify(execFile)('unshare', ['--mount', 'bash', '-ec', build, 'bash', directory, ...settings]),
  );
}

/** A directory with the official build of this version of Node, as its image has it: `bin/node` and `LICENSE`. */
function officialNode(): Promise<string> {
  const name = `node-linux-${process.arch}@${process.versions.node}`;
  const unpack = 'tar -xzf "$(npm pack --silent "$1")" --strip-components=1 package/{bin/node,LICENSE}; rm ./*.tgz';
  return builtOnce({ kind: 'official-node', inputs: [], settings: [name] }, (cwd) =>
    promisify(execFile)('bash', ['-ec', unpack, 'bash', name], { cwd }),
  );
}

/** Runs a script as root on an engine's host. */
type Shell = (script: string, ...args: string[]) => Promise<string>;

/** Gives the engine the Dockerfile's base images under their default names. A build also needs `serveDebianPackages`. */
export async function loadBaseImages(shell: Shell): Promise<void> {
  await shell(
    `docker import "$1/debian.tar" "$2"
    tar -cC "$4" --transform='s#^#usr/local/#' bin/node LICENSE | docker import - "$3"
    ip address add ${aptServer.address}/32 dev lo`,
    await baseImageFiles(),
    dockerfile.debianImage,
    dockerfile.nodeImage,
    await officialNode(),
  );
}

export async function serveDebianPackages(shell: Shell): Promise<void> {
  await shell(`busybox httpd -p ${aptServer.address}:${aptServer.port} -h "$1/apt"`, await baseImageFiles());
}
