#!/bin/bash
# usage: link-manual.sh SOURCES MANUAL
#
# Completes a manual into which docs/ has been installed, so that it has no dead link, and prints the files that it adds.
# The guides and examples to which pages link are copied, and a link to any other source becomes its path. Only linked files are
# copied, because the folder of an example that has run also holds its keys and data.
set -euo pipefail
readonly manual=$2
cd "$1"

declare -A added
mapfile -t pages < <(find docs -name '*.md' -not -path 'docs/site/*')

add() {
  [[ -z ${added[$1]:-} ]] || return 0
  added[$1]=yes
  install -D -m 644 "$1" "$manual/$1"
  echo "$1"
  [[ $1 != *.md ]] || pages+=("$1")
}

for name in README.md CHANGELOG.md SECURITY.md CONTRIBUTING.md; do add "$name"; done

for ((i = 0; i < ${#pages[@]}; i++)); do
  page=${pages[i]}
  edits=
  while read -r path; do
    name=$(realpath --canonicalize-missing --no-symlinks --relative-to=. "./$page/../$path")
    [[ -e $name && -z ${added[$name]:-} ]] || continue
    [[ $name != docs/* || $name == docs/site/* ]] || continue
    if [[ -f $name && ($name == examples/* || $name == starter/*) ]]; then
      add "$name"
    else
      edits+="s|!?\[([^][]*)\]\(${path//./[.]}(#[^)]*)?\)|\1 (\`$name\` in the sources)|g;"
    fi
  done < <(grep -oP '\]\(\K[\w./-]+(?=[#)])' "$page" | sort -u)
  sed --regexp-extended --null-data "$edits" "$page" >"$manual/$page"
done
