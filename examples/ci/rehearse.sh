#!/usr/bin/env bash
# Rehearses a deployment on a throw-away cluster: starts three nodes with mutual TLS on this machine,
# updates them with deploy.sh, and removes them again.
#
# usage: rehearse.sh OLD_PLUGIN OLD_DECLARATIONS NEW_PLUGIN NEW_DECLARATIONS
#
# DATABASE_URL names a PostgreSQL database for tests, in which each run creates and drops a schema
# of its own. After a failure, the logs of the nodes and a debug bundle are in a new directory below
# ARTIFACTS (default: ./artifacts).
#
# Requires Linux, Bash 5.1, goaktd, goaktctl, psql and flock.
set -euo pipefail

# -- Your application. Adapt these three functions.

print_settings() {
  echo 'system.name = "bank"'
}

write_with_old_version() {
  goaktctl ask bank.account/rehearsal --type bank.Credit --json '{"amount": 42}' --jq .message.amount
}

read_with_new_version() {
  local balance
  balance=$(goaktctl ask bank.account/rehearsal --type bank.GetBalance --json '{}' --jq .message.amount)
  [[ $balance == 42 ]] || fail "the balance is $balance, but the old version has stored 42"
  echo "$balance"
}

# -- The throw-away cluster. On real machines, systemd does this work.

fail() {
  echo "rehearse.sh: $1" >&2
  exit "${2:-1}"
}

# Bash delays a trap until the foreground command has ended, but it interrupts `wait` at once.
interruptible() {
  "$@" &
  wait $!
}

# stop_node NAME SIGNAL
# A node holds a lock on NAME.pid for as long as it runs, so a stale process id is never signalled.
stop_node() {
  local file=$REHEARSAL/$1.pid
  flock --nonblock "$file" true || kill "-$2" "$(<"$file")" || true
  flock "$file" true
}

# start_node NAME VERSION
# Returns when the node is ready, and fails as soon as it exits.
start_node() {
  local name=$1 version=$2 address=$REHEARSAL_NETWORK.${1#n} node waiter ended
  {
    # The restart command of an interrupted roll continues. It must not start a node during the cleanup.
    flock 8
    [[ ! -e $REHEARSAL/ending ]] || exit 1
    flock 9
    goaktd --config "$REHEARSAL/goaktd.toml" --node.name "$name" --data.dir "$REHEARSAL/$name" \
      --remoting.bind "$address" --admin.listen "$address:4258" --admin.socket "$REHEARSAL/$name.sock" \
      --plugin "$REHEARSAL/$version.so" --cluster.app-version "$version" >>"$REHEARSAL/$name.log" 2>&1 7>&- 8>&- &
    node=$!
    echo "$node" >&9
  } 8>"$REHEARSAL/start.lock" 9>"$REHEARSAL/$name.pid"

  goaktctl wait endpoint --for ready --endpoint "https://$address:4258" --wait-timeout 2m --quiet >/dev/null &
  waiter=$!
  wait -n -p ended "$node" "$waiter" && [[ $ended == "$waiter" ]] && return
  kill "$waiter" 2>/dev/null && wait "$waiter" || true
  fail "$name has not become ready with version $version"
}

report_failure() {
  local folder name
  mkdir -p "${ARTIFACTS:=artifacts}" && folder=$(mktemp -d "$ARTIFACTS/rehearsal-XXXXXX") || return
  # The sockets grant the role admin, which a bundle requires.
  goaktctl debug bundle --node all --file "$folder/bundle.tar.zst" --quiet \
    --endpoint "unix://$REHEARSAL/n1.sock,unix://$REHEARSAL/n2.sock,unix://$REHEARSAL/n3.sock" >/dev/null
  for name in n1 n2 n3; do
    [[ -e $REHEARSAL/$name.log ]] || continue
    cp "$REHEARSAL/$name.log" "$folder"
    grep -v '"level":"info"' "$folder/$name.log" | tail -n 10 | sed "s/^/$name: /"
  done
  echo "rehearse.sh: the diagnostics are in $folder"
}

clean_up() {
  local code=$? name
  set +e
  trap '' HUP INT TERM PIPE
  ((code == 0 || code >= 128)) || report_failure >&2
  flock "$REHEARSAL/start.lock" touch "$REHEARSAL/ending"
  {
    jobs -pr | xargs -r kill
    for name in n1 n2 n3; do stop_node "$name" KILL; done
    wait
  } 2>/dev/null
  flock "$REHEARSAL/restart.lock" true
  sql "DROP SCHEMA IF EXISTS $schema CASCADE" || ((code != 0)) || code=1
  rm -rf "$REHEARSAL"
  exit "$code"
}

sql() {
  PGCONNECT_TIMEOUT=10 psql --no-psqlrc --quiet --no-password --dbname "$DATABASE_URL" \
    --command "SET client_min_messages = warning" --command "$1"
}

# The roll calls this script again for each node.
if [[ ${1:-} == --restart ]]; then
  exec 7>"$REHEARSAL/restart.lock"
  flock 7
  stop_node "$2" TERM
  start_node "$2" 2
  exit 0
fi

(($# == 4)) || fail "usage: rehearse.sh OLD_PLUGIN OLD_DECLARATIONS NEW_PLUGIN NEW_DECLARATIONS" 2
[[ -n ${DATABASE_URL:-} ]] || fail "DATABASE_URL is not set; give it the URL of a PostgreSQL database for tests" 2
for file in "$@"; do [[ -e $file ]] || fail "$file does not exist" 2; done
readonly old_plugin=$1 old_declarations=$2 new_plugin=$3 new_declarations=$4

# No variable that is meant for a real cluster may reach the rehearsal.
unset "${!GOAKTCTL_@}" "${!GOAKTD_@}" MEMBERS UNDO VERIFY

# Each run has its own directory, schema and loopback addresses, so several can run at the same time.
readonly schema=rehearsal_$SRANDOM
REHEARSAL_SCRIPT=$(realpath "${BASH_SOURCE[0]}")
REHEARSAL_NETWORK=127.$((SRANDOM % 254 + 1)).$((SRANDOM % 256))
REHEARSAL=$(mktemp -d)
export REHEARSAL REHEARSAL_NETWORK REHEARSAL_SCRIPT
trap clean_up EXIT
trap 'exit 129' HUP
trap 'exit 130' INT
trap 'exit 143' TERM

echo "== Start three nodes with version 1"
sql "CREATE SCHEMA $schema"
cp "$old_plugin" "$REHEARSAL/1.so"
cp "$new_plugin" "$REHEARSAL/2.so"
{
  goaktd tls init "$REHEARSAL/ca"
  goaktd tls issue "$REHEARSAL/node" --ca "$REHEARSAL/ca" --role node
  goaktd tls issue "$REHEARSAL/ci" --ca "$REHEARSAL/ca" --role operator
} >/dev/null
cat >"$REHEARSAL/goaktd.toml" <<END
cluster.enabled = true
tls.dir = "$REHEARSAL/node"
state.postgres.schema = "$schema"
$(print_settings)
END
touch "$REHEARSAL/contexts"
export GOAKTD_STATE_POSTGRES_URL=$DATABASE_URL GOAKTCTL_CONFIG=$REHEARSAL/contexts GOAKTCTL_TLS=$REHEARSAL/ci
export GOAKTCTL_ENDPOINTS=https://$REHEARSAL_NETWORK.1:4258,https://$REHEARSAL_NETWORK.2:4258,https://$REHEARSAL_NETWORK.3:4258

interruptible goaktd state init --config "$REHEARSAL/goaktd.toml" --data.dir "$REHEARSAL/n1" >/dev/null
for name in n1 n2 n3; do start_node "$name" 1; done
interruptible goaktctl wait nodes --for members=3 --for ready --for settled --wait-timeout 2m
interruptible goaktctl apply -f "$old_declarations" --source ci --wait-timeout 2m >/dev/null

echo "== Write with version 1"
write_with_old_version

# -- The deployment, with the same script as in production.

# shellcheck disable=SC2016 # The shell of the roll expands the variable.
interruptible "${REHEARSAL_SCRIPT%/*}/deploy.sh" 2 "$new_declarations" '"$REHEARSAL_SCRIPT" --restart {node}'

echo "== Read with version 2"
read_with_new_version
echo "The rehearsal has passed."
