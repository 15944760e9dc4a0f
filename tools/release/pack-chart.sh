#!/usr/bin/env bash
# Usage: pack-chart.sh FILE. Packs the Helm chart as `helm package` would: its links to deploy/monitoring become files.
exec tar --create --gzip --owner=0 --group=0 --dereference --file "$1" \
  --directory "$(dirname "${BASH_SOURCE[0]}")/../../deploy" --transform 's/^chart/rockpool/' chart
