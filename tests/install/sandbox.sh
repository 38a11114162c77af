#!/usr/bin/env bash
# sandbox.sh UNIT: systemd understands each line of the unit, and rates its exposure below 3 of 10.
set -euo pipefail

if [[ $(systemd-analyze --help 2>/dev/null) != *--offline* ]]; then
  echo "SKIPPED: there is no systemd-analyze of version 250 or later (Debian package systemd)"
  exit 77
fi

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
# Under another name, so that the drop-ins of an installed goaktd do not count.
unit=$folder/rated.service
cp "$1" "$unit"

status=0
systemd-analyze security --offline=true --threshold=29 --no-pager "$unit" >"$folder/log" 2>&1 || status=1
cat "$folder/log"
[ $status -eq 0 ] || echo "the exposure is not below 3"
# systemd ignores a misspelt setting with a warning that begins with the file and the line.
if grep -F "$unit:" "$folder/log"; then status=1; fi
exit $status
