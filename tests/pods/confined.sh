#!/usr/bin/env bash
# Runs a command that behaves as if it owned the machine, such as a kubelet, without letting it change the real one.
#
#   tests/pods/confined.sh COMMAND...
#
# The command is process 1 of new namespaces, so its processes, mounts, links and firewall rules end with it. It sees only new
# cgroups below those of the caller, the kernel's global settings are read-only, and /run, /var/lib and /var/log are empty.
# If this machine does not allow that, the script says why and exits with 77. It guards against accidents, not against attacks.
set -euo pipefail

NAMESPACES=(unshare --net --mount --uts --ipc --pid --cgroup --fork --kill-child)

cannot() {
  echo "pods cannot run on this machine: $1" >&2
  exit 77
}

create_cgroups() {
  local controllers path parent cgroup
  while IFS=: read -r _ controllers path; do
    [ -n "$controllers" ] || continue
    parent=/sys/fs/cgroup/${controllers#name=}${path%/}
    cgroup=$parent/goakt-pods.$$
    mkdir "$cgroup" || cannot "it does not permit new cgroups; a container must be privileged"
    cgroups+=("$cgroup")
    # By default, all servers and pods together would get the share of a single process.
    [ ! -e "$cgroup/cpu.shares" ] || echo 8192 >"$cgroup/cpu.shares"
    [ ! -e "$cgroup/cpuset.cpus" ] || cp "$parent"/cpuset.{cpus,mems} "$cgroup"
  done </proc/self/cgroup
}

clean_up() {
  trap '' INT TERM
  # unshare outlives its child, which in turn outlives all other processes of the namespace.
  for job in $(jobs -pr); do pkill -KILL --parent "$job" || kill -KILL "$job" || true; done
  wait
  [ ${#cgroups[@]} -eq 0 ] || find "${cgroups[@]}" -depth -type d -exec rmdir {} +
}

outside() {
  [ "$(id -u)" = 0 ] || cannot "they need root"
  [ -d /sys/fs/cgroup/memory ] || cannot "the tests support only cgroup v1; boot with systemd.unified_cgroup_hierarchy=0"
  "${NAMESPACES[@]}" true || cannot "it does not permit new namespaces; a container must be privileged"
  cgroups=()
  trap clean_up EXIT
  trap 'exit 1' INT TERM
  create_cgroups
  (
    for cgroup in "${cgroups[@]}"; do echo $BASHPID >"$cgroup/cgroup.procs"; done
    exec "${NAMESPACES[@]}" bash -euc "$(declare -f inside)"'; inside "$@"' "$0" "$@"
  ) &
  wait $!
}

inside() {
  local controllers setting folder
  for folder in /run /var/lib /var/log; do mount -t tmpfs -o mode=755 tmpfs $folder; done
  mount -t proc proc /proc
  umount --recursive --lazy /sys
  mount -t sysfs -o ro sysfs /sys
  mount -t tmpfs tmpfs /sys/fs/cgroup
  for controllers in $(cut -d: -f2 /proc/self/cgroup); do
    mkdir "/sys/fs/cgroup/${controllers#name=}"
    mount -t cgroup -o "${controllers/#name=/none,name=}" cgroup "/sys/fs/cgroup/${controllers#name=}"
  done

  # The settings of the network belong to our namespace, so they stay writable.
  mount --bind /proc/sys/net /proc/sys/net
  mount --rbind /proc/sys /proc/sys
  mount -o remount,bind,ro /proc/sys
  # A kubelet requires these values. It reads them from ordinary files, and the kernel keeps its own.
  for setting in vm/{overcommit_memory=1,panic_on_oom=0} kernel/{panic=10,panic_on_oops=1,keys/root_max{keys=1000000,bytes=25000000}}; do
    echo "${setting#*=}" >"/run/${setting##*/}"
    mount --bind "/run/${setting##*/}" "/proc/sys/${setting%=*}"
  done

  # This shares our mounts only with containers, because unshare has detached them from those of the machine.
  mount --make-rshared /
  exec "$@"
}

outside "$@"
