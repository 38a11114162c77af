#!/usr/bin/env bash
# Builds release 3.0.0 from the history of Git, for test_mixed_releases.py. It compiles only what is missing.
source "$(dirname "$0")/../../scripts/lib.sh"

version=3.0.0 commit=91c0c3c951e32ec16dba6b494d2081355261ff97
folder=build/releases/$version

if [ ! -d $folder ]; then
  git cat-file -e $commit 2>/dev/null ||
    fail "release $version (commit ${commit:0:8}) is not in the history of this folder" \
      "use a clone of the repository; if it is shallow, run: git fetch --unshallow"
  rm -rf $folder.new && mkdir -p $folder.new
  git archive $commit | tar -x -C $folder.new
  mv $folder.new $folder
fi
cd $folder
log=configure.log
# The warnings of a later compiler cannot be fixed in these sources.
[ -f build/dev/build.ninja ] || quietly cmake --preset dev -DGOAKT_WERROR=OFF
cmake --build --preset dev --parallel "$(jobs)" --target goaktd goaktctl ledger_plugin
