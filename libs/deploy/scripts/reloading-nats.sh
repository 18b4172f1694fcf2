#!/bin/sh
# reloading-nats FILE: runs nats-server, and has it reload whenever a file beside FILE changes.
set -eu
digest() { cat "$(dirname "$1")"/*.conf "$(dirname "$1")"/*.pem | sha256sum; }

loaded=$(digest "$1")
while sleep 1; do
  now=$(digest "$1")
  [ "$now" = "$loaded" ] || kill -HUP $$
  loaded=$now
done &
exec nats-server --config "$1"
