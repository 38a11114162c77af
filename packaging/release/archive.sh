#!/usr/bin/env bash
# archive.sh BUILD GOAKTCTL FILE: packs what BUILD installs, with the static GOAKTCTL, as FILE (NAME.tar.gz).
source "$(dirname "$0")/lib.sh"
build=$1 goaktctl=$2 file=$3
name=$(basename "$file" .tar.gz)
lib=lib/$(dpkg-architecture -q DEB_HOST_MULTIARCH)

# The system provides these libraries and their dependencies, and updates them. README.txt names their packages.
system=("/$lib"/lib{archive.so.13,brotlienc.so.1,curl.so.4,dw.so.1,pq.so.5,sqlite3.so.0,stdc++.so.6,systemd.so.0})

dependencies() { ldd "$@" | awk '$2 == "=>" && $1 !~ /^libgoakt/ { print $3 }' | sort -u; }

# Only the systemd unit contains the prefix.
DESTDIR=$work quietly cmake --install "$build" --prefix /opt/goakt
mv opt/goakt "$name"
cd "$name"
cp "$goaktctl" bin/goaktctl
cp "$top/packaging/release/README.txt" .

bundled=$(dependencies bin/goaktd | grep -vxFf <(dependencies "${system[@]}" && ls "${system[@]}"))
install -D -m 644 -t "$lib/goakt" $bundled
patchelf --set-rpath '$ORIGIN' "$lib"/goakt/*
patchelf --set-rpath '$ORIGIN:$ORIGIN/goakt' "$lib"/libgoakt*.so
patchelf --set-rpath "\$ORIGIN/../$lib:\$ORIGIN/../$lib/goakt" bin/goaktd

install -D -m 644 "$goaktctl.licenses.txt" licenses/goaktctl.txt
licenses $(dpkg-query --search $(realpath $bundled) | cut -d : -f 1) >licenses/goaktd.txt
tar --create --gzip --sort=name --owner=0 --group=0 --file "$file" --directory .. "$name"
