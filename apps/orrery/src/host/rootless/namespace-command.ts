/** Between the cluster's network namespace and slirp4netns. Its default, 10.0.2.0/24, would hide a common subnet. */
export const uplinkCidr = '10.243.2.0/24';
/** slirp4netns forwards queries at this address to the host's resolver. */
const uplinkResolver = '10.243.2.3';

/** A cgroup whose children have controllers may hold no process. The kernel refuses to mount a file system directly over itself. */
const enterCgroup = `mount -n -t tmpfs tmpfs /sys/fs/cgroup
mount -n -t cgroup2 cgroup2 /sys/fs/cgroup
mkdir /sys/fs/cgroup/services
echo 0 >/sys/fs/cgroup/services/cgroup.procs
exec "$@"`;

/**
 * Process 1 of the cluster. When it exits, the kernel kills all others, and the mounts go with them. It prints its ID on the host, and starts the
 * launcher after a line of input. Each further line terminates the launcher, and the end of the input kills it. `$1` is an empty directory.
 * Its /proc must have the host's `noatime`, which the kernel locks.
 */
const init = `read -r pid _ </proc/self/stat
echo "$pid"
run=$1; shift
mount -n -t proc proc /proc 2>/dev/null || mount -n -t proc -o noatime proc /proc
mount -n -t tmpfs -o mode=755 tmpfs "$run"
{ echo nameserver ${uplinkResolver}; grep -sE '^(search|domain|options)' /etc/resolv.conf || :; } >"$run/resolv.conf"
resolver=$(readlink -m /etc/resolv.conf)
for kept in user media; do
  if [ -d /run/$kept ]; then mkdir "$run/$kept"; mount -n --rbind /run/$kept "$run/$kept"; fi
done
mount -n --move "$run" /run
case $resolver in /run/*) mkdir -p "$(dirname "$resolver")"; : >>"$resolver"; esac
[ ! -e "$resolver" ] || mount -n --bind /run/resolv.conf "$resolver"
mount -n --make-rshared /
unset XDG_RUNTIME_DIR DBUS_SESSION_BUS_ADDRESS SUDO_UID SUDO_GID
read -r _
"$@" >&2 &
launcher=$!
exec 9<&0
{ while read -r _; do kill $launcher; done; kill -9 $launcher; } <&9 &
wait $launcher`;

/** Gives the command after it a cgroup of its own, which systemd removes when it is empty. */
export const inDelegatedCgroup = [
  'systemd-run',
  '--user',
  '--scope',
  '--quiet',
  '--collect',
  '--property=Delegate=yes',
  '--',
];

/** Precedes the launcher's command, in a user namespace. */
export function namespaceCommand(emptyFolder: string, hasCgroups: boolean): string[] {
  return [
    ...['unshare', '--mount', '--propagation=slave', '--net', '--uts', '--ipc'],
    ...(hasCgroups ? ['--cgroup', 'sh', '-ec', enterCgroup, 'sh', 'unshare'] : []),
    ...['--pid', '--fork', '--kill-child', 'sh', '-ec', init, 'orrery-init', emptyFolder],
  ];
}
