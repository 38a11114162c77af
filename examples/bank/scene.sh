# What all scenes of the bank share: a temporary directory, the output, and PostgreSQL's programs.
# A script sources this file after it has set $build to the build directory, and removes $work when it exits.

work=$(mktemp -d "${TMPDIR:-/tmp}/goakt-bank.XXXXXX")
trap 'exit 130' INT
trap 'exit 143' TERM

# The user's own settings could direct the commands to another cluster.
unset "${!GOAKTCTL_@}"
export PATH=$build/bin:$PATH

if [ -t 1 ]; then bold=$'\e[1m' cyan=$'\e[36m' plain=$'\e[0m'; else bold='' cyan='' plain=''; fi

say() { printf '\n%s== %s%s\n' "$bold" "$*" "$plain"; }
prompt() { printf '%s$ %s%s\n' "$cyan" "$*" "$plain"; }
die() { printf 'demo: %s\n' "$*" >&2; exit 1; }

# Prints a command so that it can be pasted, and runs it.
show() {
  local word words=()
  for word; do
    [[ $word =~ ^[[:alnum:]_./:=,-]+$ ]] || word=${word@Q}
    words+=("$word")
  done
  prompt "${words[*]}"
  "$@"
}

# expect WHAT ACTUAL EXPECTED
expect() { [ "$2" = "$3" ] || die "$1 is $2 instead of $3"; }

# Runs a program of PostgreSQL, which refuses to run as root. Debian does not put these programs in PATH.
postgres() {
  local user=()
  [ "$(id -u)" -ne 0 ] || user=(setpriv --reuid=nobody --regid="$(id -g nobody)" --clear-groups)
  (cd "$work/postgres" && PATH=$PATH$(printf ':%s' /usr/lib/postgresql/*/bin) "${user[@]}" "$@") >>"$work/postgres.log" 2>&1
}

# create_database NAME: creates the private directory of the servers, and in it the data directory NAME.
create_database() {
  mkdir -m 700 "$work/postgres"
  if [ "$(id -u)" -eq 0 ]; then
    chmod o+x "$work"
    chown nobody "$work/postgres"
  fi
  postgres initdb --pgdata="$1" --username=bank --auth=trust --encoding=UTF8 --no-locale --no-sync
}
