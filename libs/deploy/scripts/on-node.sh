#!/bin/sh
# on-node NODE USER PORTS COMMAND…: runs the command in the node's network, and ends it when the node has gone or is a new one.
# The command's PORTS, for probes and metrics, also answer in this container's own network.
set -eu
node=/var/lib/orrery-nodes/nodes/$1
user=$2
ports=$3
shift 3

trap 'exit 143' TERM
nsenter --net="$node/net" true 2>/dev/null || echo "waiting for node-host to provide $node/net" >&2
until nsenter --net="$node/net" true 2>/dev/null; do sleep 1; done

(
  exec 9<"$node/net"
  while [ /proc/self/fd/9 -ef "$node/net" ]; do sleep 2; done
  echo 'the node has gone' >&2
  while kill $$; do sleep 1; done
) &
for port in $ports; do
  nc -ll -p "$port" -e /bin/nsenter --net="$node/net" nc 127.0.0.1 "$port" 2>/dev/null &
done
[ "$user" = 0 ] || set -- --setuid="$user" --setgid="$user" "$@"
exec nsenter --net="$node/net" --uts="$node/uts" "$@"
