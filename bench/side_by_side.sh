#!/usr/bin/env bash
# Our benchmarks beside those of Restate, workerd, Pekko, GoAkt, Proto.Actor, CAF and Erlang. Installs and builds everything, then runs
# every workload of goakt_bench in every program in turn, repetition by repetition. The whole applications follow, unless --only selects
# workloads. Prints medians with their ranges and ratios.
#
#   bench/side_by_side.sh [--build-only | --no-build] [--only=REGEX] [--reps=N] [--json=FILE] [--baseline=FILE] [--quick] [--force]
#
# It needs the machine for itself. GoAkt, Proto.Actor and the applications need the Go that bench/peers/go.mod names, or newer, and
# Restate and workerd need Node.js 24, or micromamba to install it; without these they are skipped. The figures are written to
# build/release/benchmarks.json by default. GOAKT_PEERS names another folder for the built peers.
source "$(dirname "$0")/../scripts/lib.sh"

ours=build/release
peers=$(realpath -m "${GOAKT_PEERS:-$ours/bench/peers}")

builds=1 measures=1 selects='' json=$ours/benchmarks.json
for_harness=() for_scripts=()
for option in "$@"; do
  case $option in
    --build-only) measures=''; continue ;;
    --no-build) builds=''; continue ;;
    --json=*) json=${option#*=}; continue ;;
    --only=*) selects=1 ;;
    --reps=* | --quick) for_scripts+=("$option") ;;
  esac
  for_harness+=("$option")
done

build_all() {
  packages build test peers
  say "building (release)"
  build release goakt_bench caf_bench goaktd goaktctl api_plugin grain_plugin rivals_plugin shop
  install_rivals
  rm -rf "$peers/go"
  mkdir -p "$peers/erlang" "$peers/go"
  cp $ours/bin/caf_bench "$peers/"
  erlc -o "$peers/erlang" bench/peers/erlang/*.erl
  rm -rf "$peers/pekko/lib"
  mvn --batch-mode --quiet --file bench/peers/pekko compile -Doutput="$peers/pekko"
  if ! command -v go >/dev/null; then
    say "there is no Go on this machine (go.dev/dl)"
  elif ! (cd bench/peers && go build -mod=readonly -buildvcs=false -o "$peers/go/" ./goakt ./protoactor ./olric ./load ./delay); then
    say "the programs in Go do not build, see above"
  fi
}

install_rivals() {
  mkdir -p "$peers"
  if [ -x "$peers/node/bin/node" ]; then
    : # An earlier run has installed it.
  elif [[ $(node --version 2>/dev/null) == v24.* ]]; then
    ln -sfn "$(node --print 'path.resolve(process.execPath, "../..")')" "$peers/node"
  elif command -v micromamba >/dev/null; then
    micromamba create --quiet --yes --prefix "$peers/node" --channel conda-forge nodejs=24
  else
    say "there is no Node.js 24 on this machine (nodejs.org)"
    return
  fi
  PATH=$peers/node/bin:$PATH npm install --prefix "$peers" --ignore-scripts --no-audit --no-fund \
    @restatedev/restate-server@1.7.12 @restatedev/restate-sdk@1.17.2 workerd@1.20261117.1
}

# The upstream version of a Debian package, the version of a Go module, and that of Pekko.
debian_version() { dpkg-query -W -f='${source:Upstream-Version}' "$1" | sed 's/+.*//'; }
module_version() { awk -v module="$1" '$1 == module { print substr($2, 2) }' bench/peers/go.mod; }
pekko_version() { sed -n 's|.*<pekko.version>\(.*\)</.*|\1|p' bench/peers/pekko/pom.xml; }

workloads() {
  # One JVM serves all repetitions, so that it warms up only once. It ends with its input, when this function's shell does.
  coproc PEKKO { bench/peers/pekko/run "$peers/pekko" --serve; }
  local port
  read -r port <&"${PEKKO[0]}"
  local programs=(--peer="caf@$(debian_version libcaf-dev):$peers/caf_bench"
    --peer="erlang@$(debian_version erlang-base):bench/peers/erlang/run $peers/erlang"
    --peer="pekko@$(pekko_version):bench/peers/pekko/call $port")
  if [ -x "$peers/go/goakt" ]; then
    programs+=(--peer="goakt@$(module_version github.com/tochemey/goakt/v4):$peers/go/goakt"
      --peer="proto.actor@$(module_version github.com/asynkron/protoactor-go):$peers/go/protoactor"
      --peer="olric@$(module_version github.com/tochemey/olric):$peers/go/olric $ours/bin/goakt_bench")
  fi
  $ours/bin/goakt_bench "${programs[@]}" --json="$json" "${for_harness[@]}"
}

run_script() {
  say "bench/$1"
  GOAKT_PEERS=$peers /usr/bin/python3 "bench/$1" $ours --json="$json" "${for_scripts[@]}" || status=1
}

[ -z "$builds" ] || build_all
[ -n "$measures" ] || exit 0
[ -x "$peers/go/goakt" ] || say "SKIPPED: GoAkt, Proto.Actor and the applications, which need Go"
[ -d "$peers/node_modules" ] || say "SKIPPED: the counter and the saga, which need Node.js"

say measuring
status=0
(workloads) || status=$?
# With 2 and 3, goakt_bench has measured nothing: the command line is wrong, or the machine is busy.
case $status in 2 | 3) exit $status ;; esac
if [ -z "$selects" ]; then
  for name in http_api.py whole_calls.py idle_nodes.py; do run_script $name; done
  if [ -x "$peers/go/load" ]; then
    run_script application.py
    [ ! -d "$peers/node_modules" ] || run_script rivals.py
  fi
fi
say "done after $(clock $SECONDS)"
exit $status
