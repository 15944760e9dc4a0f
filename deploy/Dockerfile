# The image of everything that runs on a server: the npm package, Node and coturn.
# Build it from the repository's root:  docker build -f deploy/Dockerfile -t rockpool .
# `npm run release` builds it from a directory with nothing but the package and `installers/`.
ARG BASE=node:24-bookworm-slim
# Builders without BuildKit set neither this one nor TARGETARCH, and build for the machine they run on.
ARG PLATFORM=${TARGETPLATFORM:-linux}

# Only what `npm ci` reads, so that an update of the sources does not install the same packages again.
FROM --platform=${BUILDPLATFORM:-linux} node:24-bookworm-slim AS manifests
COPY . /source
RUN find /source -mindepth 1 ! -name package.json ! -name package-lock.json ! -name .npmrc \( ! -type d -o -empty \) -delete

# Unpacks the relay's packages and runs none of their scripts, so an image for another architecture needs no emulation.
FROM --platform=${BUILDPLATFORM:-linux} node:24-bookworm-slim AS relay
ARG TARGETARCH
WORKDIR /image
RUN own=$(dpkg --print-architecture) wanted=${TARGETARCH:-$(dpkg --print-architecture)} \
 && echo "APT::Architecture \"$wanted\";" >/etc/apt/apt.conf.d/architecture \
 && sed -i "s/^Architecture: $own$/Architecture: $wanted/" /var/lib/dpkg/status \
 && apt-get clean \
 && apt-get update \
 && apt-get install --yes --no-install-recommends --download-only coturn \
 && mkdir -p usr/bin usr/sbin usr/lib \
 && ln -s usr/bin usr/sbin usr/lib . \
 && for package in /var/cache/apt/archives/*.deb; do \
      dpkg-deb --fsys-tarfile "$package" | tar --extract --keep-directory-symlink; \
    done \
 && rm bin sbin lib

# This stage runs on the building machine's own architecture and the last one only copies, so nothing needs emulation.
FROM --platform=${BUILDPLATFORM:-linux} node:24-bookworm-slim AS build
WORKDIR /source
COPY --from=manifests /source .
RUN [ ! -e package-lock.json ] || npm ci --ignore-scripts --no-audit
COPY . .
# The bundler's allocator, V8 and the type checker keep what they have freed, which would double the build's memory.
RUN [ -e rockpool-*.tgz ] || MIMALLOC_PURGE_DELAY=0 MIMALLOC_ALLOW_THP=0 GOMEMLIMIT=200MiB \
      NODE_OPTIONS='--max-old-space-size=320 --max-semi-space-size=4' npm pack
ARG TARGETARCH
WORKDIR /image/app
# A server has no tray. `--omit=optional` would leave out the binaries of other packages too.
RUN cpu=$(echo "${TARGETARCH:-$(node --print process.arch)}" | sed s/amd/x/) \
 && npm install --ignore-scripts --os=linux --libc=glibc --cpu="$cpu" /source/rockpool-*.tgz \
 && rm -rf node_modules/@webviewjs node_modules/rockpool/node_modules/@webviewjs node_modules/.bin/webview*
# Nodes offer these to visitors. The package cannot contain them, because they are made from it.
RUN [ ! -d /source/installers ] || { cp -r /source/installers node_modules/rockpool && chmod -R a+rX node_modules/rockpool/installers; }
# On the machine's own network Docker lets only root listen on ports 80 and 443. So machine/compose.yaml starts as root, and
# `rockpool` gives up all else before Node runs. Its health check is a shell, because Node would cost more than a resting server.
# Docker makes the mounted folder of the certificate for root, so that is handed over first.
RUN mkdir -p ../usr/local/bin && cd ../usr/local/bin \
 && printf '%s\n' '#!/bin/sh' \
      '[ -n "$ROCKPOOL_ALL_IN_ONE" ] && [ "$(id -u)" = 0 ] || exec /app/node_modules/.bin/rockpool "$@"' \
      '[ ! -d /data/certificate ] || chown --no-dereference 1000:1000 /data/certificate' \
      'HOME=~node exec setpriv --reuid 1000 --regid 1000 --clear-groups --no-new-privs --inh-caps -all,+net_bind_service --ambient-caps +net_bind_service "$0" "$@"' \
      >rockpool \
 && printf '%s\n' '#!/bin/bash' \
      '[ ! -e "$ROCKPOOL_DATA/certificate/missing.txt" ] || { cat "$ROCKPOOL_DATA/certificate/missing.txt"; exit 1; }' \
      'exec 3<>"/dev/tcp/127.0.0.1/${ROCKPOOL_HTTP_PORT:-7480}" && printf "GET /readyz HTTP/1.0\r\n\r\n" >&3 && read -r _ status _ <&3 && [ "$status" = 200 ]' \
      >rockpool-ready \
 && chmod 755 rockpool rockpool-ready
# A fresh volume takes over the owner of the directory it is mounted on: /data in a node and the mailbox, /nodes/*, /relay and /cluster
# in `init`, /backups in node 1, /data and /key in `always-on`.
RUN install -d -o node -g node -m 700 ../data ../nodes/node-1 ../nodes/node-2 ../nodes/node-3 ../relay ../cluster ../backups ../key

FROM --platform=$PLATFORM $BASE
ENV NODE_ENV=production \
    ROCKPOOL_DATA=/data \
    ROCKPOOL_RELAY_DIR=/relay \
    ROCKPOOL_HTTP_ADDRESS=0.0.0.0
COPY --from=relay /image /
COPY --from=build /image /
# The user `node`, by number, so that Kubernetes can tell that it is not root.
USER 1000:1000
# HTTP and WebSockets, peers, STUN.
EXPOSE 8080 7400 3478/udp
ENTRYPOINT ["rockpool"]
CMD ["node"]
