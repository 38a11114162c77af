#!/usr/bin/env bash
# Installs a plugin on one machine, sets the version, and restarts the node. This is a COMMAND for
# deploy.sh; replace it if you deploy with packages, images or a configuration tool.
#
# usage: update-node.sh HOST VERSION PLUGIN
#
# It must be able to log in to HOST as root. /etc/goaktd/goaktd.toml must have a line that begins with
# `cluster.app-version =`.
set -euo pipefail

# Both words become part of a command on the other machine.
if (($# != 3)) || [[ -z $2 || ! $2${3##*/} =~ ^[[:alnum:]._+-]+$ ]]; then
  echo "usage: update-node.sh HOST VERSION PLUGIN; the version and the file's name may contain letters, digits and ._+-" >&2
  exit 2
fi
readonly host=$1 version=$2 plugin=$3 target=/usr/lib/goaktd/plugins/${3##*/}
readonly config=/etc/goaktd/goaktd.toml
checksum=$(sha256sum <"$plugin")

# The running node has the old file mapped into its memory, so it is replaced and not overwritten.
# If the connection breaks, cat succeeds with a part of the file, which only the checksum reveals.
ssh -o BatchMode=yes "$host" "set -e
  grep -q '^cluster\.app-version *=' $config || { echo '$host: $config has no line cluster.app-version' >&2; exit 1; }
  cat >$target.new
  echo '${checksum%% *}  $target.new' | sha256sum --check --quiet
  chmod 644 $target.new
  mv $target.new $target
  sed -i 's/^cluster\.app-version *=.*/cluster.app-version = \"$version\"/' $config
  systemctl restart goaktd" <"$plugin"
