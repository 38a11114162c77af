#!/usr/bin/env bash
# Shows the bank as its callers see it: a payment that is retried after its node was killed, a stream of events, and an
# actor that replies again after a crash. Exits with 0 if all checks passed.
#
#   examples/bank/calls.sh BUILD_DIR
set -euo pipefail

build=$(cd "${1:?usage: $0 BUILD_DIR}" && pwd)
source "$(dirname "$0")/cluster.sh"

alice_url() { echo "http://$(api_address "$1")/v1/grains/bank.account/alice"; }

# pay NODE KEY: Alice pays 5 to Bob over HTTP. Sets $reply. curl retries the call after a 503 or 504.
pay() {
  local url key="Idempotency-Key: $2" body='{"to": "bob", "amount": 5}'
  url=$(alice_url "$1")/ask/bank.Transfer
  prompt "curl $url \\"$'\n'"    --oauth2-bearer \$TOKEN -H '$key' -d '$body'"
  reply=$("${curl[@]}" --retry $timeout --retry-delay 1 "$url" -H "$key" -d "$body") || die "curl has failed with exit code $?"
  echo "$reply"
}

has_restarted() { goaktctl events --node n1 --type actor.restarted --require-match >/dev/null; }

say "Start three nodes, and open Alice's account with 100 on n2"
start_cluster
curl=(curl -q --silent --fail --noproxy '*' --oauth2-bearer "$token")
show goaktctl placement pin bank.account/alice n2
open_account alice 100
open_account bob 0
expect "the node of the account" "$(goaktctl get bank.account/alice --jq .node)" n2

say "Pay through n2, kill n2, and retry the call at n1 with the same key"
pay 2 payment-1
first_reply=$reply
kill_node 2
pay 1 payment-1
expect "the reply to the retry" "$reply" "$first_reply"
await_members
expect "Alice's balance" "$(ask bank.account/alice bank.GetBalance '{}' --jq .message.amount)" 95

say "Follow the events of the account at n3, as a browser does, and pay again at n1"
prompt "curl -N $(alice_url 3)/events --oauth2-bearer \$TOKEN &"
"${curl[@]}" -N --retry $timeout --retry-delay 1 "$(alice_url 3)/events" >"$work/events" &
follower=$!
pay 1 payment-2
await "the event of the second payment" grep '^data: .*"number":2,' "$work/events"
kill $follower

say "Crash an actor, which its supervisor restarts"
show goaktctl spawn crasher --kind bank.crasher -o name
show goaktctl send crasher --type bank.Crash --json '{"reason":"the vault is on fire"}'
await "the restart" has_restarted
show goaktctl events --node n1 --type actor.suspended --type actor.restarted
show goaktctl ask crasher --type bank.GetCrashes --json '{}'

stop_cluster
printf '\n%s\n' "demo ok: a retried payment was booked once, an event reached its follower, and an actor was restarted"
