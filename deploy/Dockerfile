# The image of everything that runs on a server: the npm package and Node.
# Build it from the repository's root:  docker build -f deploy/Dockerfile -t rockpool .
# `npm run release` builds it from a directory with nothing but the package.
ARG BASE=node:24-bookworm-slim
# Builders without BuildKit set neither this one nor TARGETARCH, and build for the machine they run on.
ARG PLATFORM=${TARGETPLATFORM:-linux}

# Only what `npm ci` reads, so that an update of the sources does not install the same packages again.
FROM --platform=${BUILDPLATFORM:-linux} node:24-bookworm-slim AS manifests
COPY . /source
RUN find /source -mindepth 1 ! -name package.json ! -name package-lock.json ! -name .npmrc \( ! -type d -o -empty \) -delete

# This stage runs on the building machine's own architecture and the last one only copies, so nothing needs emulation.
FROM --platform=${BUILDPLATFORM:-linux} node:24-bookworm-slim AS build
WORKDIR /source
COPY --from=manifests /source .
RUN [ ! -e package-lock.json ] || npm ci --ignore-scripts --no-audit
COPY . .
RUN [ -e rockpool-*.tgz ] || npm pack
ARG TARGETARCH
WORKDIR /image/app
# A server has no tray. `--omit=optional` would leave out the binaries of other packages too.
RUN cpu=$(echo "${TARGETARCH:-$(node --print process.arch)}" | sed s/amd/x/) \
 && npm install --ignore-scripts --os=linux --libc=glibc --cpu="$cpu" /source/rockpool-*.tgz \
 && rm -rf node_modules/@webviewjs node_modules/rockpool/node_modules/@webviewjs node_modules/.bin/webview*
# A fresh volume takes over the owner of the directory it is mounted on: /data in a node and the mailbox, /nodes/*, /relay and /cluster
# in `init`, /backups in node 1, /data and /key in `always-on`.
RUN mkdir -p ../usr/local/bin \
 && ln -s /app/node_modules/.bin/rockpool ../usr/local/bin/ \
 && install -d -o node -g node -m 700 ../data ../nodes/node-1 ../nodes/node-2 ../nodes/node-3 ../relay ../cluster ../backups ../key

FROM --platform=$PLATFORM $BASE
ENV NODE_ENV=production \
    ROCKPOOL_DATA=/data \
    ROCKPOOL_RELAY_DIR=/relay \
    ROCKPOOL_HTTP_ADDRESS=0.0.0.0
COPY --from=build /image /
# The user `node`, by number, so that Kubernetes can tell that it is not root.
USER 1000:1000
# HTTP and WebSockets, peers, STUN.
EXPOSE 8080 7400 3478/udp
ENTRYPOINT ["rockpool"]
CMD ["node"]
