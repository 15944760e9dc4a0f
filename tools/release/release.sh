#!/usr/bin/env bash
# `npm run release`: makes the files of a release in releases/VERSION/, from a clean work tree and with Docker.
# Arguments are passed on to `docker build`. With --no-docker, it makes only the npm package, the installers and the chart.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

fail() {
  echo "npm run release: $*" >&2
  exit 1
}

changed=$(git status --porcelain)
[ -z "$changed" ] || fail "a release is made from a commit. Commit these changes or undo them first:
$changed"
[ "${1:-}" = --no-docker ] || docker info >/dev/null 2>&1 ||
  fail 'no Docker engine answers. Start one, see deploy/lab, or add "-- --no-docker" for the installers alone.'
command -v makensis >/dev/null || fail 'there is no makensis. Install the Debian package nsis.'

version=$(node --print 'require("./package.json").version')
caddy=$(grep --only-matching 'caddy:[0-9.]\+' deploy/docker-compose.yml)
draft=$(mktemp --directory)
trap 'rm -r "$draft"' EXIT
release=releases/$version
rm -rf "$release"
mkdir -p "$release" "$draft/image" "$draft/rockpool"

# Runs a command without its output, which is shown if it fails.
quietly() {
  "$@" >"$draft/log" 2>&1 || fail "$* failed:
$(tail --lines 40 "$draft/log")"
}

finish() {
  (cd "$release" && sha256sum -- * >"$draft/sums" && mv "$draft/sums" SHA256SUMS)
  echo "Rockpool $version from commit $(git rev-parse --short HEAD) is in $release:"
  ls --size --human-readable "$release"
  exit
}

echo 'packing the npm package'
quietly npm pack --pack-destination "$release"
cp "$release/rockpool-$version.tgz" "$draft/image"

echo 'making the installers'
quietly node tools/release/build-deb.ts "$release/rockpool-$version.tgz" "$release"
quietly node tools/release/build-windows-setup.ts "$release/rockpool-$version.tgz" "$release"
# The image brings them along. A Mac gets the npm package.
mkdir "$draft/image/installers"
cp "$release"/*.{deb,exe,tgz} "$draft/image/installers"

echo 'packing the Helm chart'
tools/release/pack-chart.sh "$release/rockpool-$version-chart.tgz"
[ "${1:-}" != --no-docker ] || finish

# Docker's name of an architecture, and where its registry has base images of that architecture.
while read -r architecture registry; do
  echo "building the images for $architecture"
  build=(docker build --build-arg "PLATFORM=linux/$architecture" --build-arg "TARGETARCH=$architecture" "$@")
  quietly "${build[@]}" --build-arg "BASE=$registry/node:24-bookworm-slim" \
    --file deploy/Dockerfile --tag "rockpool:$version" "$draft/image"
  quietly "${build[@]}" --build-arg "BASE=$registry/debian:bookworm-slim" \
    --tag "rockpool-relay:$version" deploy/relay
  # Caddy as it is. Under its own name it would replace an image that the operator may use for something else.
  quietly "${build[@]}" --platform "linux/$architecture" --tag "rockpool-front-door:$version" - <<<"FROM $registry/$caddy"
  docker save "rockpool:$version" "rockpool-relay:$version" "rockpool-front-door:$version" | gzip \
    >"$release/rockpool-$version-images-$architecture.tar.gz"
done <<'ARCHITECTURES'
arm64 arm64v8
amd64 amd64
ARCHITECTURES

echo 'archiving the compose folder and the documents'
git archive HEAD | tar --extract --directory "$draft/rockpool"
(
  cd "$draft/rockpool"
  # An operator has the images of this version, and nothing to build them from.
  sed --in-place "s/^\( *\)image: $caddy/\1image: rockpool-front-door\n\1pull_policy: never/" deploy/docker-compose.yml
  sed --in-place "/^ *build: /d; s/^ *image: rockpool.*/&:$version/" deploy/*.yml
  find . -type f ! -name '*.md' ! -name '*.webp' ! -name LICENSE ! -path './deploy/*' -delete
  rm -r deploy/Dockerfile deploy/chart deploy/lab deploy/lab-kubernetes deploy/relay
  find . -type d -empty -delete
)
tar --create --gzip --owner=0 --group=0 --directory "$draft" --file "$release/rockpool-$version-deploy.tar.gz" rockpool

# Its links lead into the manual, which the archive above unpacks beside it.
sed --regexp-extended 's,\]\(([^#):][^):]*)\),](rockpool/docs/operating/\1),g' docs/operating/upgrade.md > "$release/UPGRADE.md"
finish
