# The image of `orrery up --driver docker`: a whole cluster with real containers. The build context is the package's directory.
# It must build with the classic builder too, so it uses no BuildKit syntax.
# Podman resolves no short names without a terminal.
ARG DEBIAN_IMAGE=docker.io/library/debian:bookworm-slim
ARG NODE_IMAGE=docker.io/library/node:26.15.1-bookworm-slim

FROM ${NODE_IMAGE} AS node

# The driver adds its host's CAs to the context, for apt alone. A pattern may match nothing where another source exists.
FROM ${DEBIAN_IMAGE} AS base
COPY LICENSE host-cas.pe[m] /tmp/build/

# The symbols are a fifth of Node's binary.
FROM base AS stripped
ARG APT_OPTIONS
RUN apt-get $APT_OPTIONS update \
 && DEBIAN_FRONTEND=noninteractive apt-get $APT_OPTIONS install --yes --no-install-recommends binutils
COPY --from=node /usr/local/bin/node /usr/local/LICENSE /node/
RUN strip /node/node

FROM base
ARG APT_OPTIONS
RUN apt-get $APT_OPTIONS update \
 && DEBIAN_FRONTEND=noninteractive apt-get $APT_OPTIONS install --yes --no-install-recommends \
      attr busybox-static ca-certificates conntrack containernetworking-plugins curl e2fsprogs iproute2 iptables ipvsadm \
      libatomic1 nats-server nftables procps runc socat tini \
 && find /usr/lib/cni -type f ! -name bandwidth ! -name bridge ! -name host-local ! -name loopback ! -name portmap -delete \
 && rm -rf /tmp/build /var/lib/apt/lists/* /var/cache/apt/archives/*.deb /var/cache/debconf/*-old /var/lib/dpkg/*-old
COPY --from=stripped /node/node /usr/local/bin/node
COPY --from=stripped /node/LICENSE /usr/share/doc/node/LICENSE

COPY LICENSE NOTICE /opt/orrery/
COPY dist /opt/orrery/dist
# Files that were stored on Windows have no executable bit, and may have CRLF.
RUN cd /opt/orrery/dist/apps/orrery \
 && sed -i 's/\r$//' bin/orrery.js docker/*.sh \
 && chmod 755 bin/orrery.js docker/entrypoint.sh \
 && ln -s "$PWD/bin/orrery.js" /usr/local/bin/orrery
ENV NODE_COMPILE_CACHE=/opt/orrery/dist/apps/orrery/dist/programs/compiled
# Without the cache, starts are only slower.
RUN sh /opt/orrery/dist/apps/orrery/docker/warm-cache.sh || true

LABEL org.opencontainers.image.title="Orrery" org.opencontainers.image.licenses="Apache-2.0"
# Named clusters are stored in $XDG_STATE_HOME/orrery, and the default one in ./.orrery.
ENV XDG_STATE_HOME=/var/lib
WORKDIR /var/lib/orrery
VOLUME /var/lib/orrery
EXPOSE 6443
ENTRYPOINT ["/opt/orrery/dist/apps/orrery/docker/entrypoint.sh"]
