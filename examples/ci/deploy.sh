#!/usr/bin/env bash
# Deploys a version to a running cluster: restarts one node after the other, applies the
# declarations, and checks the result. This is the script to point at staging or production.
#
# usage: deploy.sh [--dry-run] VERSION FILE COMMAND
#
#   VERSION    the cluster.app-version that all nodes must report afterwards
#   FILE       the file or directory that declares the actors, schedules and placement rules
#   COMMAND    installs that version on the node {node} or {host}, and restarts it
#   --dry-run  prints what would be done, and changes nothing
#
# GOAKTCTL_ENDPOINTS and GOAKTCTL_TLS, or GOAKTCTL_CONTEXT, select the cluster. The role operator is
# sufficient. MEMBERS is the number of nodes that the cluster must have (default: 3). A VERSION that is
# lower than a running one is refused, unless ROLL_BACK is 1. With NEW_KINDS=1, FILE may name kinds that
# only VERSION has. VERIFY is a command that tests each updated node. UNDO is one like COMMAND that
# installs the previous version; if it has rolled a bad release back, the exit code is 15.
#
# The exit code is that of the goaktctl command that has failed. After a failure, the same
# arguments continue the unfinished roll.
set -euo pipefail

is_dry_run=false
if [[ ${1:-} == --dry-run ]]; then
  is_dry_run=true
  shift
fi
if (($# != 3)); then
  echo "usage: deploy.sh [--dry-run] VERSION FILE COMMAND" >&2
  exit 2
fi
# Otherwise, goaktctl would use the current context, whichever cluster that is.
if [[ -z ${GOAKTCTL_ENDPOINTS:-}${GOAKTCTL_CONTEXT:-} ]]; then
  echo "deploy.sh: no cluster is selected; set GOAKTCTL_ENDPOINTS or GOAKTCTL_CONTEXT" >&2
  exit 2
fi
readonly version=$1 declarations=$2 command=$3 members=${MEMBERS:-3}

step() {
  current_step=$1
  echo "== $1"
}

# Bash delays a trap until the foreground command has ended, but it interrupts `wait` at once.
interruptible() {
  "$@" &
  wait $!
}

finish() {
  local code=$? job
  set +e
  for job in $(jobs -pr); do kill "$job"; done
  wait
  if ((code != 0)); then
    echo "deploy.sh: the step \"$current_step\" has failed with exit code $code"
    # A failed check has printed its findings, and after a signal there are only a few seconds left.
    if ((code != 11 && code < 128)); then
      goaktctl members
      goaktctl cluster check --min-members "$members"
    fi
  fi >&2
  exit "$code"
}

# Failed members remain in the list for a while, and a roll does not restart GoAkt (Go) members.
running_versions() {
  goaktctl members --jq '.items[] | select(.impl == "cpp" and .state != "failed") | .appVersion // ""' | sort -u
}

# diff exits with 14 if something differs, which is no failure here.
compare_declarations() {
  local flags=() code=0
  [[ ${NEW_KINDS:-} != 1 ]] || flags+=(--force)
  goaktctl diff -f "$declarations" --source ci --prune "${flags[@]}" || code=$?
  ((code == 0 || code == 14)) || exit "$code"
}

step "Compare the declarations"
trap finish EXIT
trap 'exit 129' HUP
trap 'exit 130' INT
trap 'exit 143' TERM
rolled_node=$(goaktctl api /v1/cluster/roll --jq '.node // ""')
if [[ -z $rolled_node ]]; then
  compare_declarations
else
  # The file may name a node that is down for the roll. That must not keep it from continuing.
  echo "The declarations are compared after the unfinished roll."
fi

# Placement prefers the newest version, so it would avoid the updated nodes. For sort, it is "~"
# that marks a pre-release.
current_step="Compare the versions"
newest=$({ echo "$version" && running_versions; } | tr - '~' | sort -V | tail -n 1 | tr '~' -)
if [[ $newest != "$version" && ${ROLL_BACK:-} != 1 ]]; then
  echo "deploy.sh: $version is lower than the running version $newest; to roll back, set ROLL_BACK=1" >&2
  exit 4
fi

if $is_dry_run; then
  step "Plan the roll"
  goaktctl cluster roll --exec "$command" --dry-run
  exit 0
fi

step "Roll out $version"
roll_flags=()
[[ -z ${VERIFY:-} ]] || roll_flags+=(--verify "$VERIFY")
[[ -z ${UNDO:-} ]] || roll_flags+=(--undo-exec "$UNDO")
interruptible goaktctl cluster roll --exec "$command" --members "$members" "${roll_flags[@]}" --yes

step "Apply the declarations"
interruptible goaktctl apply -f "$declarations" --source ci --prune --yes --wait-timeout 2m

step "Check the cluster"
interruptible goaktctl wait cluster --for settled --wait-timeout 2m --quiet
goaktctl members --columns node,state,app
# A roll proves that each node has restarted, but not that COMMAND has installed anything.
versions=$(running_versions)
if [[ $versions != "$version" ]]; then
  echo "deploy.sh: the nodes run ${versions//$'\n'/ and }, but all should run $version" >&2
  exit 11
fi
goaktctl cluster check --min-members "$members" --no-drains
