#!/bin/busybox sh
# Process 1 of the initramfs: puts a writable overlay over the host's read-only root, and hands over to systemd.
set -e
/bin/busybox --install -s /bin
mkdir -p /dev /host /disk /guest
mount -t devtmpfs dev /dev
for module in /modules/*; do insmod "$module"; done
mount -t 9p -o ro,trans=virtio,version=9p2000.L,cache=loose,msize=512000 host /host
mount -t ext4 /dev/vda /disk
mkdir -p /disk/upper /disk/work /disk/data /disk/units
mount -t overlay -o lowerdir=/host,upperdir=/disk/upper,workdir=/disk/work root /guest

# Containers need a file system that is not an overlay itself.
mkdir -p /guest/var/lib/guest /guest/usr/lib/modules /guest/etc/systemd/system
mount --bind /disk/data /guest/var/lib/guest
mount --bind "/host$(cat /kernel-folder)/lib/modules" /guest/usr/lib/modules

# None of the host's services, disks or names; nor the marks by which systemd would take itself for a container's init.
mount --bind /disk/units /guest/etc/systemd/system
cp /guest-agent.service /guest/etc/systemd/system
cd /guest
rm -f .dockerenv etc/fstab etc/machine-id etc/hostname etc/hosts etc/resolv.conf
echo 0123456789abcdef0123456789abcdef > etc/machine-id
echo guest > etc/hostname
echo 127.0.0.1 localhost guest > etc/hosts
echo nameserver 127.0.0.1 > etc/resolv.conf

# The guest has no network device. This one leads nowhere, and gives it an address and a default route as any machine has.
ip link set dummy0 name eth0
ip address add 192.0.2.2/24 dev eth0
ip link set eth0 up
ip route add default via 192.0.2.1

exec switch_root /guest /lib/systemd/systemd --unit=guest-agent.service
