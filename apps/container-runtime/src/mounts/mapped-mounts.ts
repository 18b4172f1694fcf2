/**
 * Mounts for a container in a user namespace. Its files have to show the pod's ids, and its root, a stranger on the machine, cannot enter the
 * data folder. So its shim gets a mount namespace of its own, where id-mapped copies of all mounts lie in `stage`; they go with the shim.
 */

import { forceMount2 } from './mounts.driver.ts';

/** Empty for all but those shims. */
const stage = '/run/orrery-mapped';
export const stagedRoot = `${stage}/rootfs`;

/** Where the shim sees the source with that index. */
export function stagedPath(index: number): string {
  return `${stage}/${index}`;
}

export interface StagedSource {
  readonly path: string;
  readonly mapped: boolean;
}

/**
 * Perl, which every Debian has, makes the system calls that neither Node nor older `mount` and runc offer: open_tree (428), mount_setattr (442)
 * and move_mount (429), numbered alike on all architectures. Flags: clone 1, empty path 0x1000 and 4, recursive 0x8000, id map 0x100000.
 * Each layer is staged by itself, because it may be a relative link to one that nodes share.
 */
const program = `
my ($users, $layers, $options, $count) = splice @ARGV, 0, 4;
my $none = '';
open my $namespace, '<', $users or die "$users: $!\\n";
sub stage {
  my ($target, $source, $mapped) = @_;
  -d $source ? mkdir $target : open my $file, '>', $target;
  my $tree = syscall 428, -100, $source, 0x88001;
  $tree >= 0 or die "cannot mount $source: $!\\n";
  my $attributes = pack 'Q4', 0x100000, 0, 0, fileno $namespace;
  !$mapped or syscall(442, $tree, $none, 0x9000, $attributes, 32) == 0
    or die "failed to set MOUNT_ATTR_IDMAP on $source: $! (its file system may not support id-mapped mounts)\\n";
  syscall(429, $tree, $none, -100, $target, 4) == 0 or die "cannot mount $source: $!\\n";
}
system(qw(mount -t tmpfs -o mode=755 stage ${stage})) == 0 or exit 1;
stage "${stage}/$_", splice @ARGV, 0, 2 for 0 .. $count - 1;
mkdir '${stage}/layers';
stage "${stage}/layers/$_", "$layers/$_", 1 for split /:/, ($options =~ /lowerdir=([^,]*)/)[0];
mkdir '${stagedRoot}';
system(qw(env -C ${stage}/layers ${forceMount2} mount -t overlay overlay ${stagedRoot} -o), $options) == 0 or exit 1;
exec @ARGV;
`;

/** The words before the shim's command. `overlay`: the root's options, and the folder of the layers that they name. */
export function withMappedMounts(
  userNamespace: string,
  overlay: { readonly cwd: string; readonly options: string },
  sources: readonly StagedSource[],
): string[] {
  return [
    ...['unshare', '--mount', '--propagation', 'slave', 'env', 'LC_ALL=C', 'perl', '-e', program, '--'],
    ...[userNamespace, overlay.cwd, overlay.options, String(sources.length)],
    ...sources.flatMap(({ path, mapped }) => [path, mapped ? '1' : '0']),
  ];
}
