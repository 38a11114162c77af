#!/usr/bin/env bash
# examples/bank/datacenters.sh BUILD_DIR: runs the bank in two datacenters on free ports of this machine. Each has one node and a
# server of PostgreSQL. While the bank makes transfers, fra is evacuated to nyc, and then nyc is lost with the primary.
# Exits with 0 if no money was lost, and a retried payment was booked once.
set -euo pipefail

build=$(cd "$1" && pwd)
source "$(dirname "$0")/scene.sh"

transfers=${GOAKT_DEMO_TRANSFERS:-30000}
accounts=200
balance=100000
money=$((accounts * balance))

export GOAKTCTL_ENDPOINTS="unix://$work/fra.sock"
declare -A processes
read -r -a ports < <(python3 -c '
import random, socket
free = (port for port in random.sample(range(20000, 32000), 200) if socket.socket().connect_ex(("127.0.0.1", port)))
print(*(next(free) for _ in range(10)))')
declare -A first_port=([fra]=0 [nyc]=4)
etcd_url=http://127.0.0.1:${ports[8]}

await() { goaktctl wait "$@" --wait-timeout 60s -q >/dev/null; }

# The servers listen only on sockets in their private directory.
declare -A server_port=([fra]=5432 [nyc]=5433)
server() { echo "host='$work/postgres' port=${server_port[$1]} user=bank dbname=postgres"; }
both_servers="host='$work/postgres,$work/postgres' port=${server_port[fra]},${server_port[nyc]} user=bank dbname=postgres"
start_server() { postgres pg_ctl start --pgdata="$1" --options="-c listen_addresses= -c cluster_name=$1 -p ${server_port[$1]} -k '$work/postgres'"; }
# synchronous_standby SERVER NAME
synchronous_standby() { postgres psql "$(server "$1")" -c "ALTER SYSTEM SET synchronous_standby_names = '$2'" -c 'SELECT pg_reload_conf()'; }

# The primary is in nyc, so that its loss is the worst case.
start_servers() {
  create_database nyc
  start_server nyc
  postgres pg_basebackup --dbname="$(server nyc)" --pgdata=fra --write-recovery-conf --checkpoint=fast --no-sync
  start_server fra
  synchronous_standby nyc fra
}

start_datacenter() {
  local own=("${ports[@]:${first_port[$1]}:4}")
  goaktd --node.name="$1-1" --system.name=bank --plugins.load="$build/plugins/bank.so" --data.dir="$work/$1" --log.level=warn \
    --admin.listen= --admin.socket="$work/$1.sock" --admin.token-file="$work/tokens" --api.listen="127.0.0.1:${own[0]}" \
    --cluster.enabled=true --discovery.static.hosts="127.0.0.1:${own[1]}" --cluster.discovery-port="${own[1]}" \
    --cluster.peers-port="${own[2]}" --remoting.port="${own[3]}" --remoting.trust-loopback=true \
    --state.engine=postgres --state.postgres.url="$both_servers" \
    --datacenter.enabled=true --datacenter.name="$1" --datacenter.control-plane=etcd --etcd.endpoints="$etcd_url" \
    --datacenter.ttl=6s --datacenter.heartbeat=1s --datacenter.max-staleness=6s >>"$work/$1.log" 2>&1 &
  processes[$1]=$!
  await endpoint --for ready --endpoint "unix://$work/$1.sock"
  await "dc/$1" --for "$2"
}

kill_process() {
  { kill -KILL "${processes[$1]}" && wait "${processes[$1]}"; } 2>/dev/null || true
  unset "processes[$1]"
}

finish() {
  local code=$? name
  trap - EXIT
  [ $code -eq 0 ] || [ $code -ge 128 ] || tail -n 5 "$work"/*.log >&2
  for name in "${!processes[@]}"; do kill_process "$name"; done
  for name in fra nyc; do [ ! -d "$work/postgres/$name" ] || postgres pg_ctl stop --pgdata=$name --mode=immediate || true; done
  rm -rf "$work"
  exit $code
}
trap finish EXIT

# Reads the totals of the bank. An audit can fail while accounts move.
audit() {
  local report
  until report=$(goaktctl ask bank.office/main --type bank.Audit --json '{}' --ask-timeout 30s \
    --jq '.message | "\(.transfers // 0) \(.balances // 0)"' 2>"$work/audit.log"); do
    [ $SECONDS -lt 600 ] || die "the audit fails: $(cat "$work/audit.log")"
    sleep 0.2
  done
  read -r paid balances <<<"$report"
}

# follow_until TRANSFERS [BALANCES]
follow_until() {
  while audit; do
    printf '%4s s %8s transfers, served by %s\n' $SECONDS "$paid" \
      "$(goaktctl dc list --jq '[.items[] | select(.role == "serving" and .state != "failed") | .name] | join(" ")')"
    [ "$paid" -lt "$1" ] || [ "$balances" -ne "${2:-$balances}" ] || return 0
    [ $SECONDS -lt 600 ] || die "after $paid transfers, the accounts have $balances of $money"
    sleep 1
  done
}

# pay DATACENTER: makes the same payment every time, and sets $reply. curl retries the call after a 503 or 504.
pay() {
  local url=http://127.0.0.1:${ports[${first_port[$1]}]}/v1/grains/bank.account/alice/ask/bank.Transfer
  local key='Idempotency-Key: payment-1' body='{"to": "shop", "amount": 30}'
  printf "\$ curl %s \\\\\n    --oauth2-bearer \$TOKEN -H '%s' -d '%s'\n" "$url" "$key" "$body"
  reply=$(curl -q --silent --fail --noproxy '*' --retry 120 --retry-delay 1 "$url" --oauth2-bearer "$token" -H "$key" -d "$body") ||
    die "curl has failed with exit code $?"
  echo "$reply"
}

say "start etcd, a PostgreSQL primary in nyc with a synchronous standby in fra, and the nodes of both datacenters"
etcd --data-dir="$work/etcd" --listen-client-urls="$etcd_url" --advertise-client-urls="$etcd_url" \
  --listen-peer-urls="http://127.0.0.1:${ports[9]}" >"$work/etcd.log" 2>&1 &
processes[etcd]=$!
start_servers
# Both datacenters share one store, so it is created once.
goaktd state init --system.name=bank --data.dir="$work/fra" --database "$both_servers"
token=$(goaktd token new --role caller=bank.account --name shop --admin.token-file="$work/tokens" 2>"$work/token.log")
start_datacenter fra serving
start_datacenter nyc standby
show goaktctl dc list

say "open $accounts accounts, and begin $transfers transfers"
goaktctl ask bank.office/main --type bank.Open --json "{\"accounts\":$accounts,\"balance\":$balance}" --ask-timeout 60s >/dev/null
goaktctl ask bank.account/alice --type bank.Credit --json '{"amount":100}' --ask-timeout 60s >/dev/null
goaktctl ask bank.account/shop --type bank.Credit --json '{"amount":0}' --ask-timeout 60s >/dev/null
goaktctl ask bank.branch/0 --type bank.Orders --json "{\"transfers\":$transfers,\"accounts\":$accounts}" --ask-timeout 60s >/dev/null
follow_until $((transfers / 10))

say "alice pays through nyc, which is a standby, and forwards the call"
pay nyc
first_reply=$reply

say "evacuate fra; the transfers continue in nyc"
show goaktctl dc drain fra --to nyc --yes
show goaktctl dc list
follow_until $((transfers / 3))
show goaktctl dc activate fra
await endpoint --for ready

say "nyc is lost: kill -9 its node, and crash the primary"
kill_process nyc
postgres pg_ctl stop --pgdata=nyc --mode=immediate
await dc/nyc --for failed
show goaktctl cluster check || true

say "promote the server of fra, and then fra"
prompt pg_ctl promote
postgres pg_ctl promote --pgdata=fra
promoted=$SECONDS
show goaktctl dc promote fra --yes

say "alice retries her payment in fra"
pay fra
recovery=$((SECONDS - promoted))
[ "$reply" = "$first_reply" ] || die "the retried call has another reply"
show goaktctl dc list
follow_until "$transfers" $money
# An audit is not a snapshot, so only one that begins after the last transfer proves the sum.
audit
[ "$paid $balances" = "$transfers $money" ] || die "after $paid transfers, the accounts have $balances of $money"

printf '\ndemo ok: %s transfers; an evacuation; a lost datacenter, whose accounts ran again %s s after the promotion of the database; a payment that was sent twice and booked once; the sum of %s balances is %s as expected\n' \
  "$transfers" "$recovery" "$accounts" "$money"
