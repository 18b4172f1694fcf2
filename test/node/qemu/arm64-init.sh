#!/bin/busybox sh
# Process 1 of a guest whose packages were only extracted. It tries the installed package, and powers off.
export PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root KUBECONFIG=/data/simulated/kubeconfig
if [ $# = 0 ]; then
  # runc cannot pivot away from the initramfs itself.
  mount --bind / /mnt && cd /mnt && busybox mount --move . / && exec chroot . /init moved
fi
mount -t proc proc /proc; mount -t sysfs sysfs /sys; mount -t devtmpfs dev /dev; mount -t cgroup2 cgroup2 /sys/fs/cgroup
mkdir /dev/pts; mount -t devpts devpts /dev/pts; mount -t tmpfs tmpfs /data; mount --make-rshared /
ip link set lo up; hostname guest
orrery() { node /opt/package/bin/orrery.mjs "$@" --data /data/simulated; }

node -p '`machine: ${process.arch}`'
orrery up --containers simulated && kubectl create deployment web --image=nginx &&
  kubectl wait --for=condition=Available --timeout=2m deployment/web
orrery down
orrery doctor --probe
busybox poweroff -f
