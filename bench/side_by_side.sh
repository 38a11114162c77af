#!/usr/bin/env bash
# Our benchmarks beside GoAkt's, Proto.Actor's, CAF's and Erlang's: installs CAF and Erlang, builds
# everything, then runs every workload in every program in turn, repetition by repetition. Prints
# medians with their ranges, the ratios and the goals.
#
#   bench/side_by_side.sh [--only=REGEX] [--reps=N] [--json=FILE] [--baseline=FILE] [--quick] [--force]
#
# It takes some minutes per repetition and needs the machine for itself. GoAkt and Proto.Actor need
# the Go that bench/peers/go.mod names, or newer; without it they are skipped.
source "$(dirname "$0")/../scripts/lib.sh"

if [ "${GOAKT_NO_INSTALL:-}" != 1 ]; then
  packages build peers
fi
say "building (release)"
build release goakt_bench caf_bench
peers=$PWD/build/release/bench/peers
mkdir -p "$peers/erlang" "$peers/go"
erlc -o "$peers/erlang" bench/peers/erlang/*.erl

# The upstream version of a Debian package, and the version of a Go module.
debian_version() { dpkg-query -W -f='${source:Upstream-Version}' "$1" | sed 's/+.*//'; }
module_version() { awk -v module="$1" '$1 == module { print substr($2, 2) }' bench/peers/go.mod; }

programs=(--peer="caf@$(debian_version libcaf-dev):build/release/bin/caf_bench"
  --peer="erlang@$(debian_version erlang-base):bench/peers/erlang/run $peers/erlang")

if ! command -v go >/dev/null; then
  say "SKIPPED: GoAkt and Proto.Actor: there is no Go on this machine (go.dev/dl)"
elif ! (cd bench/peers && go build -mod=readonly -buildvcs=false -o "$peers/go/" ./goakt ./protoactor ./olric); then
  say "SKIPPED: GoAkt and Proto.Actor: they do not build, see above"
else
  programs+=(--peer="goakt@$(module_version github.com/tochemey/goakt/v4):$peers/go/goakt"
    --peer="proto.actor@$(module_version github.com/asynkron/protoactor-go):$peers/go/protoactor"
    --peer="olric@$(module_version github.com/tochemey/olric):$peers/go/olric build/release/bin/goakt_bench")
fi

say "measuring"
exec build/release/bin/goakt_bench "${programs[@]}" "$@"
