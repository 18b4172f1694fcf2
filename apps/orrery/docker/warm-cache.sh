#!/bin/sh
# Fills V8's code cache while the image is built: each start has a new container, which would otherwise compile all code again.
set -eu
cd "$(mktemp -d)"
export HOME="$PWD"
orrery up --containers simulated --bus nats --timeout 2m >/dev/null
orrery down >/dev/null
rm -rf "$PWD"

# The launcher has a cache for each mode. A build cannot start real containers, but most of the code is the same.
cd /opt/orrery/dist/apps/orrery/dist/programs/compiled
for cache in *-nats-simulated; do
  ln "$cache" "${cache%-nats-simulated}-memory-runc"
  mv "$cache" "${cache%-simulated}-runc"
done
