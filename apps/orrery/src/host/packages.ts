/** In the order of preference: Homebrew also runs on Linux. */
export const packageManagers = ['apt-get', 'dnf', 'zypper', 'pacman', 'apk', 'brew', 'winget'] as const;
export type PackageManager = (typeof packageManagers)[number];

const installVerbs: Record<PackageManager, string> = {
  'apt-get': 'install',
  dnf: 'install',
  zypper: 'install',
  pacman: '-S',
  apk: 'add',
  brew: 'install',
  winget: 'install',
};

/** `linux` is the name in the distributions that are not listed. `url` is for systems without a package. */
type PackageNames = Partial<Record<PackageManager | 'linux' | 'url', string>>;

const packages = {
  'nats-server': {
    'apt-get': 'nats-server',
    dnf: 'nats-server',
    pacman: 'nats-server',
    apk: 'nats-server',
    brew: 'nats-server',
    url: 'https://github.com/nats-io/nats-server/releases',
  },
  runc: { linux: 'runc' },
  iptables: { linux: 'iptables', dnf: 'iptables-nft' },
  ip: { linux: 'iproute2', dnf: 'iproute' },
  'cni-plugins': { linux: 'cni-plugins', 'apt-get': 'containernetworking-plugins', dnf: 'containernetworking-plugins' },
  busybox: { linux: 'busybox', 'apt-get': 'busybox-static', zypper: 'busybox-static', apk: 'busybox-static' },
  mount: { linux: 'util-linux', 'apt-get': 'mount' },
  unshare: { linux: 'util-linux' },
  nsenter: { linux: 'util-linux' },
  newuidmap: { linux: 'shadow', 'apt-get': 'uidmap', dnf: 'shadow-utils', apk: 'shadow-subids' },
  slirp4netns: { linux: 'slirp4netns' },
  conntrack: { linux: 'conntrack-tools', 'apt-get': 'conntrack' },
  setfattr: { linux: 'attr' },
  'mkfs.ext4': { linux: 'e2fsprogs' },
  curl: { linux: 'curl' },
  script: { linux: 'util-linux', 'apt-get': 'bsdutils', dnf: 'util-linux-script', apk: 'util-linux-misc' },
  find: { linux: 'findutils' },
  mountpoint: { linux: 'util-linux' },
  losetup: { linux: 'util-linux', 'apt-get': 'mount', apk: 'losetup' },
  findmnt: { linux: 'util-linux', zypper: 'util-linux-systemd', apk: 'findmnt' },
  fsfreeze: { linux: 'util-linux', apk: 'util-linux-misc' },
  setsid: { linux: 'util-linux', apk: 'util-linux-misc' },
  resize2fs: { linux: 'e2fsprogs', apk: 'e2fsprogs-extra' },
  blkid: { linux: 'util-linux', apk: 'blkid' },
  flock: { linux: 'util-linux', apk: 'flock' },
  fallocate: { linux: 'util-linux', apk: 'util-linux-misc' },
  kill: { linux: 'util-linux', 'apt-get': 'procps', apk: 'busybox' },
  tc: { linux: 'iproute2', dnf: 'iproute-tc', apk: 'iproute2-tc' },
  perl: { linux: 'perl', 'apt-get': 'perl-base', dnf: 'perl-interpreter', zypper: 'perl-base' },
  // Debian's is too old, and Ubuntu has none.
  kubectl: {
    pacman: 'kubectl',
    apk: 'kubectl',
    brew: 'kubernetes-cli',
    winget: 'Kubernetes.kubectl',
    url: 'https://kubernetes.io/docs/tasks/tools/',
  },
} satisfies Record<string, PackageNames>;

export type Program = keyof typeof packages;
export const programs = Object.keys(packages) as Program[];

/** The command that installs a program on this system, or else where to get it. */
export function howToInstall(program: Program, manager: PackageManager | undefined, isRoot: boolean): string {
  const names: PackageNames = packages[program];
  const isSystemWide = manager !== 'brew' && manager !== 'winget';
  const name = manager && (names[manager] ?? (isSystemWide ? names.linux : undefined));
  if (!manager || !name) return names.url ? `download it from ${names.url}` : `install the package ${names.linux}`;
  return `${isSystemWide && !isRoot ? 'sudo ' : ''}${manager} ${installVerbs[manager]} ${name}`;
}
