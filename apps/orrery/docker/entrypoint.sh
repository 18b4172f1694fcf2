#!/bin/sh
# Prepares a container for a cluster with real containers, and runs the cluster with the given flags of `orrery up`.
set -eu

# An address of this container at which pods reach Docker's DNS server.
resolver=169.254.53.53
spare_loop_devices=128

fail() {
  echo "orrery: $*" >&2
  exit 1
}

lacks() {
  fail "$1; start the container with $2, or with --privileged"
}

check_privileges() {
  [ "$(id -u)" = 0 ] || fail 'the container must run as root; start it without --user'
  effective=0x$(sed -n 's/^CapEff:\s*//p' /proc/self/status)
  missing=
  for capability in NET_ADMIN:12 SYS_PTRACE:19 SYS_ADMIN:21; do
    [ $((effective >> ${capability#*:} & 1)) = 1 ] || missing="$missing --cap-add ${capability%:*}"
  done
  [ -z "$missing" ] || lacks 'the container lacks capabilities' "${missing# }"
  case $(cat /proc/self/attr/apparmor/current /proc/self/attr/current 2>/dev/null || :) in
    *'(enforce)'*) lacks 'AppArmor forbids mounts' '--security-opt apparmor=unconfined' ;;
    *:container_t:*) lacks 'SELinux forbids mounts' '--security-opt label=disable' ;;
  esac
  # A filter can also be the engine's own, so only a denied call proves that it is in the way.
  case $(LC_ALL=C pivot_root /nowhere /nowhere 2>&1 || :) in
    *'not permitted'* | *'not implemented'*) lacks 'seccomp forbids pivot_root' '--security-opt seccomp=unconfined' ;;
  esac
}

# Prints the mount points below a directory, parents first.
mounts_below() {
  awk -v below="$1/" 'index($5, below) == 1 { print $5 }' /proc/self/mountinfo | sort -u
}

# Docker covers parts of /proc and /sys. Sysctls must be writable, and a pod in a user namespace can mount neither while a part is covered.
uncover_kernel_files() {
  { mounts_below /proc; mounts_below /sys | grep -v '^/sys/fs/cgroup'; } | sort -r | xargs -r umount --lazy
}

# Sockets and namespace files of the last start are stale. What the user has mounted there stays.
renew_run() {
  if mountpoint -q /run; then return; fi
  mount -t tmpfs -o mode=755 tmpfs /mnt
  mkdir -m 1777 /mnt/lock
  mounts_below /run | while read -r path; do
    path=$(printf '%b' "$path")
    copy=/mnt${path#/run}
    mkdir -p "${copy%/*}"
    if [ -d "$path" ]; then mkdir -p "$copy"; else touch "$copy"; fi
    mount --bind "$path" "$copy"
  done
  mount --no-mtab --move /mnt /run
}

prepare_cgroups_v1() {
  for hierarchy in $(mounts_below /sys/fs/cgroup); do mount -o remount,bind,rw "$hierarchy"; done
}

# A cgroup with processes cannot enable controllers for its children. `docker exec` may add a process until they are enabled.
prepare_cgroups_v2() {
  # With --cgroupns=host, the mount shows the engine's whole tree.
  umount --lazy /sys/fs/cgroup
  mount -t cgroup2 -o nosuid,nodev,noexec cgroup2 /sys/fs/cgroup
  mkdir -p /sys/fs/cgroup/init
  controllers=$(sed 's/\</+/g' /sys/fs/cgroup/cgroup.controllers)
  for _ in $(seq 100); do
    for pid in $(cat /sys/fs/cgroup/cgroup.procs); do echo "$pid" 2>/dev/null >/sys/fs/cgroup/init/cgroup.procs || :; done
    if echo "$controllers" 2>/dev/null >/sys/fs/cgroup/cgroup.subtree_control; then return; fi
  done
  fail "cannot enable the cgroup controllers $controllers; run a current Docker engine as root"
}

# Docker's own rules in this network namespace show which backend the engine uses, and some kernels have only one.
choose_iptables() {
  backend=nft
  if grep -qs . /proc/net/ip_tables_names && iptables-legacy-save | grep -q '^-A'; then backend=legacy; fi
  iptables-nft -t nat -S >/dev/null 2>&1 || backend=legacy
  if [ $backend = legacy ] && ! problem=$(iptables-legacy -t nat -S 2>&1); then
    fail "the engine's kernel has no NAT for iptables; load the module nf_tables or iptable_nat on its host: $problem"
  fi
  [ "$(readlink /etc/alternatives/iptables)" != /usr/sbin/iptables-$backend ] || return 0
  for command in iptables ip6tables; do update-alternatives --quiet --set $command /usr/sbin/$command-$backend; done
}

# Services and NetworkPolicies between the pods of a node need this module, which Docker has not loaded since version 27.3.
# The container has no modules, but the kernel loads this one for a rule with physdev.
load_br_netfilter() {
  [ ! -e /proc/sys/net/bridge ] || return 0
  rule='FORWARD -m physdev --physdev-is-bridged'
  if iptables -A $rule 2>/dev/null; then iptables -D $rule; fi
  [ -e /proc/sys/net/bridge ] || fail "Services need the kernel module br_netfilter; run sudo modprobe br_netfilter on the engine's host"
}

# On a user-defined network, Docker's DNS server listens on random ports of 127.0.0.11, which in a pod is the pod's own loopback.
share_docker_dns() {
  grep -qs '^nameserver 127\.0\.0\.11$' /etc/resolv.conf || return 0
  for protocol in udp tcp; do
    server=$(ss --no-header --listening --numeric --$protocol src 127.0.0.11 | awk '{ print $4; exit }')
    for chain in PREROUTING OUTPUT; do
      iptables -t nat -A $chain -d $resolver -p $protocol --dport 53 -j DNAT --to-destination "$server"
    done
  done
  ip address add $resolver/32 dev lo scope host
  # route_localnet alone would open every server on loopback to the neighbours (CVE-2020-8558).
  iptables -A INPUT ! -i lo -d 127.0.0.0/8 -m conntrack ! --ctstate DNAT,ESTABLISHED,RELATED -j DROP
  echo 1 >/proc/sys/net/ipv4/conf/all/route_localnet
  sed "s/^nameserver 127\.0\.0\.11$/nameserver $resolver/" /etc/resolv.conf >/run/resolv.conf
  mount --bind /run/resolv.conf /etc/resolv.conf
}

# The container's /dev is a tmpfs, where devices that the kernel adds later do not appear.
add_loop_devices() {
  umask 077
  [ -e /dev/loop-control ] || mknod /dev/loop-control c 10 237
  set -- /sys/block/loop*
  # BusyBox's shell runs its own mknod without loading a binary each time.
  busybox sh -c 'for number; do [ -e "/dev/loop$number" ] || mknod "/dev/loop$number" b 7 "$number"; done' \
    sh $(seq 0 $(($# + spare_loop_devices)))
}

check_privileges
if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
  grep -qx '0::/' /proc/self/cgroup || exec unshare --cgroup "$0" "$@"
  prepare_cgroups_v2
else
  prepare_cgroups_v1
fi
uncover_kernel_files
renew_run
mount --make-rshared /
choose_iptables
load_br_netfilter
share_docker_dns
# A rootless engine cannot create devices, and most clusters need none.
add_loop_devices 2>/dev/null &
exec tini -- orrery run-container "$@"
