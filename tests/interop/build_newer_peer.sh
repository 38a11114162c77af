#!/bin/sh
# build_newer_peer.sh FOLDER: builds goakt-peer with a GoAkt after 4.4.3, as FOLDER/newer-goakt-peer.
# GOAKT_SOURCE names a checkout of GoAkt. Without it, the pinned revision is fetched from GOAKT_REPOSITORY.
set -eu
revision=94c8740c4ce105cffada6db1e03ab9a637121219
repository=${GOAKT_REPOSITORY:-https://github.com/Tochemey/goakt}

folder=$(realpath -m "$1")
work=$folder/newer-goakt
mkdir -p "$work"
if [ -n "${GOAKT_SOURCE:-}" ]; then
  checkout=$(realpath "$GOAKT_SOURCE")
else
  checkout=$work/source
  git init --quiet "$checkout"
  git -C "$checkout" cat-file -e $revision 2>/dev/null || git -C "$checkout" fetch --quiet --depth=1 "$repository" $revision
  git -C "$checkout" checkout --quiet $revision
fi

# Go adds the newer dependencies to a copy of go.mod, so the sources stay unchanged.
cd "$(dirname "$0")/goakt-peer"
cp go.mod go.sum "$work"
go mod edit -replace "github.com/tochemey/goakt/v4=$checkout" "$work/go.mod"
go build -modfile="$work/go.mod" -mod=mod -tags=reliable -buildvcs=false -trimpath -o "$folder/newer-goakt-peer" .
