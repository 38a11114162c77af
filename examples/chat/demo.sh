#!/usr/bin/env bash
# Runs the chat on three nodes behind nginx, and prints a link for each of three users.
#
#   examples/chat/demo.sh BUILD_DIR          keeps running until Ctrl-C
#   examples/chat/demo.sh BUILD_DIR --once   ends after one line has made its way; exits with 0 if it has
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
build=$(cd "$1" && pwd)
work=$(mktemp -d "${TMPDIR:-/tmp}/goakt-chat.XXXXXX")
page=http://127.0.0.1:${GOAKT_DEMO_PORT:-8080}
PATH=$PATH:/usr/sbin
export GOAKTCTL_ENDPOINTS="unix://$work/1.sock,unix://$work/2.sock,unix://$work/3.sock"
processes=()

finish() {
  local code=$?
  { kill -KILL "${processes[@]}"; wait "${processes[@]}"; } 2>/dev/null || true
  [ $code -eq 0 ] || [ $code -ge 128 ] || tail -n 5 "$work"/*.log >&2
  rm -rf "$work"
}
trap finish EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

sign() { python3 "$here/sign.py" "$work/jwks.json" "$@"; }
ada=$(sign ada lobby engines)
grace=$(sign grace lobby engines compilers)
alan=$(sign alan lobby)

for n in 1 2 3; do
  TMPDIR=$work "$build/bin/goaktd" --dev $n --cluster --system.name=chat --admin.socket="$work/$n.sock" \
    --plugin="$build/plugins/chat.so" --state.sqlite.path="$work/chat.db" \
    --api.listen=127.0.0.1:$((4281 + 100 * n)) --api.jwt.issuer=chat-demo --api.jwt.audience=chat \
    --api.jwt.jwks="$work/jwks.json" --log.level=warn >"$work/node-$n.log" 2>&1 &
  processes+=($!)
done
cp "$here/index.html" "$work"
sed "s/127.0.0.1:8080/${page#http://}/" "$here/nginx.conf" >"$work/nginx.conf"
nginx -e stderr -p "$work" -c nginx.conf 2>"$work/nginx.log" &
processes+=($!)
"$build/bin/goaktctl" wait nodes --for 'members>=3' --for settled --wait-timeout 60s -q >/dev/null

# lobby TOKEN PATH OPTION...
lobby() { curl -q --silent --fail --noproxy '*' -H "Authorization: Bearer $1" "$page/v1/grains/room/lobby/$2" "${@:3}"; }
lobby "$ada" ask/chat.Say -H 'Idempotency-Key: greeting' -d '{"text": "Welcome to the lobby!"}' --retry 60 --retry-delay 1

if [ "${2:-}" = --once ]; then
  grep -m 1 'Welcome to the lobby' < <(lobby "$grace" events -H 'Accept: text/event-stream' --no-buffer --max-time 60)
  echo "demo ok: a line that ada has said through nginx has reached grace"
  exit
fi
cat <<TEXT

The chat runs until Ctrl-C. Open these links in separate windows:

  ada    $page/#token=$ada

  grace  $page/#token=$grace

  alan   ${page/127.0.0.1/localhost}/#token=$alan

While you chat, end a node in another terminal. The processes of the nodes 1 to 3 are ${processes[*]:0:3}.

  export GOAKTCTL_ENDPOINTS=$GOAKTCTL_ENDPOINTS
  $build/bin/goaktctl get room/lobby
  kill -9 ${processes[0]}
TEXT
wait "${processes[3]}"
