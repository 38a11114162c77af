#!/bin/sh
# build_peers.sh FOLDER: builds the peers that are written in Go. Without Go or without their modules,
# it says so and succeeds; the tests that need a missing peer are reported as skipped.
set -eu
mkdir -p "$1"
folder=$(cd "$1" && pwd)
if ! command -v go >/dev/null; then
  echo "    no peer was built: Go is not installed (go.dev/dl, 1.26 or newer)"
  exit 0
fi
# The client of Kubernetes takes minutes to compile, and is of no use without the server.
tags=
if command -v kube-apiserver >/dev/null; then tags=kubernetes; fi

cd "$(dirname "$0")"
for peer in *-peer; do
  rm -f "$folder/$peer"
  if errors=$(go -C "$peer" list -mod=readonly -tags="$tags" -deps . 2>&1 >/dev/null); then
    go -C "$peer" build -mod=readonly -tags="$tags" -buildvcs=false -trimpath -o "$folder/$peer" .
  else
    echo "    $peer was not built: $(echo "$errors" | tail -n 1)"
  fi
done
