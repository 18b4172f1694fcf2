#!/bin/sh
# node-host NODE: makes this container's network and host name those of the node, by binding them to files that its services enter.
set -eu
root=/var/lib/orrery-nodes
node=$root/nodes/$1

# As at a machine's shutdown: the services notice that the files are unbound and end, and then their mounts go.
release() {
  umount -l "$node/net" "$node/uts" 2>/dev/null && sleep 3 || true
  awk -v below="$node/" 'index($5, below) == 1 { print $5 }' /proc/self/mountinfo | sort -r | xargs -r umount -l -c || true
}

release
mkdir -p "$node" "$root/run" "$root/images"
cp /opt/orrery/examples.tar "$root/images/examples.$1.new"
mv "$root/images/examples.$1.new" "$root/images/examples.tar"
touch "$node/net" "$node/uts"
trap 'release; exit' TERM INT
# The pod's own host name would be that of this workload.
unshare --uts="$node/uts" hostname "$1"
mount --bind /proc/self/ns/net "$node/net"
echo "$1 is up"
sleep 2147483647 &
wait
