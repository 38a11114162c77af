#!/usr/bin/env bash
# examples/orders/demo.sh BUILD_DIR: runs two datacenters of two nodes each, and an etcd, on free ports of this machine.
# Orders are placed in fra and fulfilled in nyc, which is drained, lost and started again. Exits with 0 if all steps worked.
set -euo pipefail

build=$(cd "$1" && pwd)
work=$(mktemp -d "${TMPDIR:-/tmp}/goakt-orders.XXXXXX")
export GOAKTCTL_ENDPOINTS="unix://$work/1.sock"  # the follower in fra
declare -A processes
read -r -a ports < <(python3 -c '
import random, socket
free = (port for port in random.sample(range(20000, 32000), 200) if socket.socket().connect_ex(("127.0.0.1", port)))
print(*(next(free) for _ in range(14)))')
etcd_url=http://127.0.0.1:${ports[12]}

ctl() { "$build/bin/goaktctl" "$@"; }
step() { printf '\n\033[1m== %s\033[0m\n' "$*"; }
show() { echo "\$ goaktctl $*"; ctl "$@"; }
refused() { if show "$@" 2>&1; then echo "demo: that should have failed" >&2; exit 1; fi; }
await() { ctl wait "$@" --wait-timeout 60s -q >/dev/null; }

# end SIGNAL PROCESS...
end() {
  for name in "${@:2}"; do
    { kill "-$1" "${processes[$name]}" && wait "${processes[$name]}"; } 2>/dev/null || [ "$1" = KILL ]
    unset "processes[$name]"
  done
}
trap '[ $? -eq 0 ] || tail -n 5 "$work"/*.log >&2; end KILL "${!processes[@]}"; rm -rf "$work"' EXIT

# start_datacenter NAME FIRST_NODE FLAG...
start_datacenter() {
  for n in "$2" $(($2 + 1)); do
    "$build/bin/goaktd" --node.name="$1-$((n % 2 + 1))" --system.name=orders --plugins.load="$build/plugins/orders.so" --admin.listen= \
      --admin.socket="$work/$n.sock" --data.dir="$work/$n" --cluster.enabled=true --discovery.static.hosts="127.0.0.1:${ports[$2]}" \
      --cluster.discovery-port="${ports[n]}" --cluster.peers-port="${ports[n + 4]}" --remoting.port="${ports[n + 8]}" \
      --datacenter.enabled=true --datacenter.name="$1" --datacenter.control-plane=etcd \
      --etcd.endpoints="$etcd_url" --datacenter.ttl=6s --datacenter.heartbeat=1s "${@:3}" \
      >>"$work/$n.log" 2>&1 &
    processes[$n]=$!
    await endpoint --for ready --endpoint "unix://$work/$n.sock"
  done
  await "dc/$1" --for nodes=2
}
start_nyc() { start_datacenter nyc 2 --datacenter.region=us --datacenter.labels=warehouse=yes; }

step "start etcd, the datacenter fra, and nyc, which has a warehouse"
etcd --data-dir="$work/etcd" --listen-client-urls="$etcd_url" --advertise-client-urls="$etcd_url" \
  --listen-peer-urls="http://127.0.0.1:${ports[13]}" >"$work/etcd.log" 2>&1 &
processes[etcd]=$!
start_datacenter fra 0 --datacenter.region=eu
start_nyc
show dc list -o wide

step "place an order in fra; it is fulfilled in nyc"
ctl spawn desk --kind orders.desk >/dev/null
show ask desk --string order-1
show get order-1@nyc --jq .address

step "drain nyc: it keeps its orders, but gets no new ones"
show dc drain nyc --reason inventory -y
show ask desk --string order-1
refused ask desk --string order-2
show dc activate nyc

step "kill -9 both nodes of nyc; its lease of 6 s ends"
end KILL 2 3
lost=$SECONDS
await dc/nyc --for gone
noticed=$((SECONDS - lost))
show dc list
refused ask desk --string order-2

step "nyc returns"
start_nyc
show ask desk --string order-2
show events --type dc.changed

end TERM 3 2 1 0
printf '\ndemo ok: orders from fra were fulfilled in nyc; fra stopped routing to it %s s after its loss, and used it again\n' "$noticed"
