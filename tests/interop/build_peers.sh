#!/bin/sh
# build_peers.sh FOLDER: builds the peers that are written in Go.
set -eu
mkdir -p "$1"
folder=$(cd "$1" && pwd)
if ! command -v go >/dev/null; then
  echo "Go is not installed (go.dev/dl, 1.26 or newer)" >&2
  exit 1
fi
# The client of Kubernetes takes minutes to compile, and is of no use without the server.
tags=
if command -v kube-apiserver >/dev/null; then tags=kubernetes; fi

cd "$(dirname "$0")"
for peer in *-peer; do
  go -C "$peer" build -mod=readonly -tags="$tags" -buildvcs=false -trimpath -o "$folder/$peer" .
done
