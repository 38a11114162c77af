#!/bin/sh
# Runs a compiler for the presets, through ccache if that is installed.
#
# All clones share the cache, so no object may depend on the path of its clone (design record 066).
source=${0%/cmake/*}
set -- "$@" -ffile-prefix-map="$source/="

# Huge pages spare the compiler most of its page faults.
export GLIBC_TUNABLES=glibc.malloc.hugetlb=1
command -v ccache >/dev/null || exec "$@"

export CCACHE_BASEDIR="$source"
# Without these options, ccache does not store files that use a precompiled header.
export CCACHE_SLOPPINESS=pch_defines,time_macros
# clang records its working directory in precompiled headers. This name for it is the same in every clone.
PWD=/proc/self/cwd exec ccache "$@"
