#!/usr/bin/env bash
# Runs the bank on a cluster of three nodes. While it makes transfers, one node is killed and another
# one leaves. Then checks that no money was lost, and that a retried payment was booked once.
#
#   examples/bank/demo.sh BUILD_DIR              keeps the cluster running until Ctrl-C
#   examples/bank/demo.sh BUILD_DIR --once       stops it; exits with 0 if all checks passed
#   examples/bank/demo.sh BUILD_DIR --postgres   uses a PostgreSQL server of its own instead of SQLite
set -euo pipefail

build=$(cd "$1" && pwd)
once=
engine=sqlite
for option in "${@:2}"; do
  case $option in
    --once) once=$option ;;
    --postgres) engine=postgres ;;
    *) echo "demo: unknown option $option" >&2; exit 2 ;;
  esac
done
transfers=${GOAKT_DEMO_TRANSFERS:-100000}
accounts=1000
balance=10000
money=$((accounts * balance))

work=$(mktemp -d "${TMPDIR:-/tmp}/goakt-bank.XXXXXX")
database=(--state.sqlite.path="$work/bank.db")
export GOAKTCTL_ENDPOINTS="unix://$work/1.sock"
nodes=(- - - -)  # process ids of the nodes 1 to 3
ctl() { "$build/bin/goaktctl" "$@"; }
say() { printf '\n\033[1m== %s\033[0m\n' "$*"; }
# Prints a command so that it can be pasted.
print_command() {
  local word line='$ goaktctl'
  for word; do [[ $word == *[{\ ]* ]] && line+=" '$word'" || line+=" $word"; done
  echo "$line"
}
show() { print_command "$@"; ctl "$@"; }
api_address() { echo "127.0.0.1:$((4280 + 100 * $1))"; }
die() { printf 'demo: %s\n' "$*" >&2; exit 1; }

# Runs a program of PostgreSQL, which refuses to run as root. Debian does not put these programs in PATH.
postgres() {
  local user=()
  [ "$(id -u)" -ne 0 ] || user=(setpriv --reuid=nobody --regid="$(id -g nobody)" --clear-groups)
  (cd "$work/postgres" && PATH=$PATH$(printf ':%s' /usr/lib/postgresql/*/bin) "${user[@]}" "$@") >>"$work/postgres.log" 2>&1
}

# The server listens only on a socket in its private directory.
start_postgres() {
  mkdir -m 700 "$work/postgres"
  if [ "$(id -u)" -eq 0 ]; then
    chmod o+x "$work"
    chown nobody "$work/postgres"
  fi
  postgres initdb --pgdata=data --username=bank --auth=trust --encoding=UTF8 --no-locale --no-sync &&
    postgres pg_ctl start --pgdata=data --options="-c listen_addresses= -k '$work/postgres'" ||
    die "cannot start PostgreSQL: $(tail -n 5 "$work/postgres.log")"
  # The nodes also find each other through this database, and it decides partitions.
  database=(--database "host='$work/postgres' port=${PGPORT:-5432} user=bank dbname=postgres")
}

start() {
  TMPDIR=$work "$build/bin/goaktd" --dev "$1" --cluster --system.name=bank --shutdown.drain=false --admin.socket="$work/$1.sock" \
    --plugins.load="$build/plugins/bank.so" "${database[@]}" --log.level=warn \
    --admin.token-file="$work/tokens" --api.listen="$(api_address "$1")" >>"$work/node-$1.log" 2>&1 &
  nodes[$1]=$!
}

wait_for_members() {
  ctl wait nodes --for 'members>=3' --for ready --for settled --wait-timeout 60s -q || die "the nodes did not find each other"
}

# deposit ACCOUNT AMOUNT: the first deposit opens an account.
deposit() { ctl ask "bank.account/$1" --type bank.Credit --json "{\"amount\":$2}" --ask-timeout 60s >/dev/null; }

# Waits for the end of a node that has got SIGTERM.
ended() {
  wait "${nodes[$1]}" || die "node $1 ended with exit code $?"
  nodes[$1]=-
}

finish() {
  local code=$? node
  trap - EXIT
  for node in "${nodes[@]}"; do
    [ "$node" = - ] || { kill -KILL "$node" && wait "$node"; } 2>/dev/null || true
  done
  [ ! -d "$work/postgres" ] || postgres pg_ctl stop --pgdata=data --mode=immediate || true
  if [ $code -ne 0 ] && [ $code -lt 128 ]; then
    printf 'demo: the last lines of the logs:\n' >&2
    for n in 1 2 3; do { grep -v '"audit"' "$work/node-$n.log" || true; } | tail -n 10 | sed "s/^/node $n: /" >&2; done
  fi
  [ ! "$build/demo.env" -ef "$work/env" ] || rm "$build/demo.env"
  rm -rf "$work"
  exit $code
}
trap finish EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

say "start three nodes with the bank plugin and state.engine = $engine"
[ $engine = sqlite ] || start_postgres
# Accounts refuse anonymous callers, so curl calls them as a service.
token=$("$build/bin/goaktd" token new --role caller=bank.account --name shop --admin.token-file="$work/tokens" 2>"$work/token.log") ||
  die "cannot create a token: $(cat "$work/token.log")"
for n in 1 2 3; do start $n; done
wait_for_members

say "deposit $balance into each of $accounts accounts; their first messages activate them, on all nodes in turn"
show ask bank.office/main --type bank.Open --json "{\"accounts\":$accounts,\"balance\":$balance}" --ask-timeout 60s
# The audit waits for the activations, so that the table shows them.
ctl ask bank.office/main --type bank.Audit --json '{}' --ask-timeout 60s &>/dev/null || true
show members
deposit shop 0

say "$transfers transfers; meanwhile, one node is killed and another one leaves"
for n in 0 1 2; do
  ctl ask "bank.branch/$n" --type bank.Orders \
    --json "{\"transfers\":$((transfers * (n + 1) / 3 - transfers * n / 3)),\"accounts\":$accounts}" >/dev/null
done

# Reads the totals of the bank, and the number of grains of each node. An audit can fail while accounts move.
look() {
  local report
  until report=$(ctl ask bank.office/main --type bank.Audit --json '{}' --ask-timeout 30s \
    --jq '.message | "\(.transfers // 0) \(.balances // 0)"' 2>"$work/audit.log"); do
    [ $((SECONDS - started)) -lt 300 ] || die "the audit fails: $(cat "$work/audit.log")"
    sleep 0.1
  done
  read -r done balances <<<"$report"
  done=$((done - payments))
  [ "$done" -le "$transfers" ] || die "the accounts have paid $done transfers instead of $transfers"
  read -r -a actors < <(ctl members --jq '[.items[] | {(.name): .grains}] | add
    | "\(.n1 // "-") \(.n2 // "-") \(.n3 // "-")"')
  running=$((${actors[0]/-/0} + ${actors[1]/-/0} + ${actors[2]/-/0}))
}
row() {
  local now=${EPOCHREALTIME/[.,]/}  # in microseconds
  printf '%4s s %10s %8s %8s %8s %8s   %s\n' $((SECONDS - started)) "$done" \
    $(((done - before) * 1000000 / (now - last))) "${actors[@]}" "$balances"
  before=$done
  last=$now
}
event() { printf '\033[1m%4s s %s\033[0m\n' $((SECONDS - started)) "$*"; }
# pay NODE: calls $account over HTTP, always with the same key, and sets $reply. curl retries the call after a 503 or 504.
pay() {
  local url key='Idempotency-Key: payment-1' body='{"to": "shop", "amount": 500}'
  url=http://$(api_address "$1")/v1/grains/bank.account/$account/ask/bank.Transfer
  printf "\$ curl %s \\\\\n    --oauth2-bearer \$TOKEN -H '%s' -d '%s'\n" "$url" "$key" "$body"
  reply=$(curl -q --silent --fail --noproxy '*' --retry 120 --retry-delay 1 "$url" --oauth2-bearer "$token" -H "$key" -d "$body") ||
    die "curl has failed with exit code $?"
  echo "$reply"
}

printf '%6s %10s %8s %8s %8s %8s   %s\n' '' transfers 'per s' 'node 1' 'node 2' 'node 3' 'balances, without money on its way'
started=$SECONDS
before=0
payments=0
last=${EPOCHREALTIME/[.,]/}
next=kill
look
while [ "$next" != nothing ] || [ "$done" -lt "$transfers" ] || [ "$balances" -ne $money ]; do
  row
  if [ $next = kill ] && [ "$done" -ge $((transfers / 5)) ]; then
    account=$(ctl ls --grains --kind bank.account --node self --endpoint "unix://$work/2.sock" --jq '.items[0].name')
    event "pay 500 to a shop from $account, which runs on node 2"
    pay 2
    first_reply=$reply
    money=$((money - 500))  # The audit does not count the shop.
    payments=1
    kill -KILL "${nodes[2]}"
    wait "${nodes[2]}" 2>/dev/null || true
    killed=$SECONDS
    event "kill -9 node 2, and retry the call at node 1"
    pay 1
    [ "$reply" = "$first_reply" ] || die "the retried call has another reply"
    next=restart
  elif [ $next = restart ] && [ "${actors[1]}" = - ] && [ $running -gt $accounts ]; then
    recovery=$((SECONDS - killed))
    event "all accounts of node 2 run on other nodes; start node 2 again"
    start 2
    next=leave
  elif [ $next = leave ] && [ "${actors[1]}" != - ]; then
    event "node 3 leaves"
    kill -TERM "${nodes[3]}"
    next=left
  elif [ $next = left ] && ! kill -0 "${nodes[3]}" 2>/dev/null; then
    ended 3
    next=nothing
  fi
  [ $((SECONDS - started)) -lt 300 ] || die "after $done of $transfers transfers, the accounts have $balances of $money"
  sleep 1
  look
done
row
took=$((SECONDS - started))
# An audit is not a snapshot, so only one that begins after the last transfer proves the sum.
look
[ "$balances" -eq $money ] || die "the accounts have $balances instead of $money"
show members

say "follow the events of an account at node 2, as a browser does, and pay with it at node 1"
deposit carol 100
deposit dave 0
events=http://$(api_address 2)/v1/grains/bank.account/carol/events
echo "\$ curl -N $events --oauth2-bearer \$TOKEN &"
curl -q --silent --noproxy '*' --no-buffer --max-time 60 "$events" --oauth2-bearer "$token" >"$work/events" &
follower=$!
show ask bank.account/carol --type bank.Transfer --json '{"to":"dave","amount":5}'
until grep '^data: .*"bank.Transfer"' "$work/events"; do
  kill -0 $follower 2>/dev/null || die "the event has not arrived"
  sleep 0.1
done
kill $follower

say "crash an actor; its supervisor restarts it"
ctl spawn crasher --kind bank.crasher >/dev/null
show send crasher --type bank.Crash --json '{"reason":"the vault is on fire"}'
until ctl events -o ndjson | grep -q '"actor.restarted".*crasher'; do sleep 0.1; done
echo '$ goaktctl events | grep crasher'
ctl events | grep crasher
show ask crasher --type bank.GetCrashes --json '{}'

summary="demo ok: $transfers transfers in $took s; a killed node, whose accounts ran again after $recovery s; a node that left; a payment that was sent twice and booked once; the sum of $accounts balances is $money as expected"
if [ "$once" != --once ]; then
  # The session of the README begins with three nodes and these accounts.
  deposit alice 100
  deposit bob 0
  start 3
  wait_for_members
  ctl placement rebalance --kind bank.account --min-age 0s --yes &>"$work/rebalance.log" || die "$(cat "$work/rebalance.log")"
  printf 'export PATH=%q:$PATH GOAKTCTL_ENDPOINTS=%q TOKEN=%q\n' "$build/bin" "$GOAKTCTL_ENDPOINTS" "$token" >"$work/env"
  chmod 600 "$work/env"
  ln -sf "$work/env" "$build/demo.env"
  say "$summary"
  cat <<END
Three nodes run until Ctrl-C. Their web console is at http://127.0.0.1:$(ctl members self --jq .adminPort)/ui/
Next, open another terminal as the user $(id -un), and type:

  source $(printf %q "$build/demo.env")
  goaktctl members
  goaktctl tree --max-children 3
  goaktctl ask bank.account/alice --type bank.GetBalance --json '{}'
  goaktctl drain n2 --yes
  goaktctl uncordon n2

Continue with docs/quick-start-operators.md to operate a cluster, or docs/quick-start.md to write a grain.
END
  wait "${nodes[1]}"
  exit
fi
kill -TERM "${nodes[1]}" "${nodes[2]}"
ended 1
ended 2
printf '\n%s\n' "$summary"
