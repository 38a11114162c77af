# Shared by the steps of scripts/release, which take absolute paths. Changes to a temporary folder, $work.
source "$(dirname "${BASH_SOURCE[0]}")/../../scripts/lib.sh"

top=$PWD
work=$(mktemp -d)
trap 'rm -rf --one-file-system "$work"' EXIT
log=$work/log
cd "$work"

# Prints our license and NOTICE, the licenses of the named Debian packages, and those of the libraries that consist of headers.
licenses() {
  local package
  cat "$top/packaging/debian/copyright"
  printf '\n==== NOTICE\n\n'
  cat "$top/NOTICE"
  for package in "$@" libcli11-dev libexpected-dev libxxhash-dev nlohmann-json3-dev; do
    dpkg-query -W -f '\n==== Debian source package ${source:Package} ${source:Version}\n\n' "$package"
    cat "/usr/share/doc/$package/copyright"
  done
  tail -n +1 /usr/share/common-licenses/{Apache-2.0,BSD,GPL-2,GPL-3,LGPL-2.1} # The files above refer to these.
}
