#!/usr/bin/env bash
# goaktctl.sh BUILD FILE: links the objects of goaktctl statically as FILE, and writes FILE.licenses.txt.
source "$(dirname "$0")/lib.sh"
build=$1 file=$2

# Debian has no static libraries of these. The sources must match the headers with which BUILD was compiled.
fetch_sources() {
  local apt=(apt-get -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=-
    -o "Dir::State::Lists=$work/lists" -o "Dir::Cache=$work")
  mkdir lists
  apt-get indextargets --format 'deb-src $(REPO_URI) $(RELEASE) main' 'Origin: Debian' | sort -u >sources.list
  quietly "${apt[@]}" update
  quietly "${apt[@]}" source $(dpkg-query -W -f '${source:Package}=${source:Version} ' "$@")
}

# autotools FOLDER ARGUMENT...: the arguments are for make.
autotools() (
  cd "$1" && autoreconf --install && ./configure --disable-shared --disable-maintainer-mode CFLAGS=-O1 && make "${@:2}"
)

compile() { quietly g++ -std=c++20 -O1 -DNDEBUG -c "$@"; }

from_source=(lib{cctz,cpp-httplib,fmt,jq,onig}-dev)
fetch_sources "${from_source[@]}"
quietly autotools libonig-*/ -C src
quietly autotools jq-*/ src/builtin.inc libjq.la
quietly python3 cpp-httplib-*/split.py --out .
compile httplib.cc -DCPPHTTPLIB_USE_POLL $(pkg-config --cflags cpp-httplib)
compile -x c++ /usr/include/toml++/toml.h -o toml.o -DTOML_IMPLEMENTATION $(pkg-config --cflags tomlplusplus)
compile -I cctz-*/include cctz-*/src/{civil_time_detail,zone_info_source}.cc cctz-*/src/time_zone_{fixed,format,if,impl,info,libc,lookup,posix}.cc
compile fmtlib-*/src/format.cc
compile "$top/packaging/release/static_goaktctl.cc"

quietly g++ -static-pie -s -Wl,--gc-sections,--wrap=X509_get_default_cert_file -o "$file" \
  "$build"/cmd/goaktctl/CMakeFiles/goaktctl.dir/Unity/*.o "$build"/lib/libgoakt_{ctl,admin_client,net,config,base}.a \
  ./*.o jq-*/.libs/libjq.a libonig-*/src/.libs/libonig.a -l{boost_url,utf8proc,yaml,archive,zstd,ssl,crypto,z,brotli{enc,dec,common}}
licenses "${from_source[@]}" lib{boost1.81,tomlplusplus,utf8proc,yaml,archive,zstd,ssl,brotli,c6}-dev zlib1g-dev libstdc++6 >"$file.licenses.txt"
