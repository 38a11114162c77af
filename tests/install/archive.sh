#!/usr/bin/env bash
# Tries the static goaktctl and the archive of the current folder. scripts/test-packages runs it in clean systems.
set -euxo pipefail

# Runs the Nth installation that the archive's README.txt prescribes.
install_packages() { $(grep 'apt-get install' "$prefix/README.txt" | sed -n "$1p") -qy --no-install-recommends; }

# This goaktctl has a root without any library.
alone() { chroot /alone /goaktctl --endpoint https://node.example:4683 --retries 0 "$@"; }

install -D goaktctl-*-"$(dpkg --print-architecture)" /alone/goaktctl

prefix="/srv/any folder"
mkdir "$prefix"
tar -xf goakt-*.tar.gz --strip-components=1 -C "$prefix"
for file in "$prefix/share/doc/goakt/NOTICE" "$prefix"/licenses/{goaktd,goaktctl}.txt goaktctl-*.licenses.txt; do
  grep -q hashicorp/memberlist "$file" # Only the NOTICE has this address.
done
export PATH=$prefix/bin:$PATH CMAKE_PREFIX_PATH=$prefix
install_packages 1
LD_BIND_NOW=1 goaktd --version

install_packages 2
cp -r "$prefix/share/goakt/starter" hello
cd hello
cmake -S . -B build -G Ninja
cmake --build build
ctest --test-dir build --output-on-failure

goaktd tls init ca
goaktd tls issue node --ca ca --role node --host node.example
goaktd -c goaktd.toml --api.listen= --admin.listen 127.0.0.1:4683 --admin.names node.example \
  --admin.tls.cert node/tls.crt --admin.tls.key node/tls.key &
goaktctl --endpoint unix:///run/goaktd/admin.sock wait endpoint --for ready --wait-timeout 1m
goaktctl ask greeter/ada --type hello.Greet --json '{}' | grep 'Welcome, ada!'

# Host names, the certificate authorities of Debian and Fedora, and jq with regular expressions.
mkdir /alone/etc
echo '127.0.0.1 node.example' >/alone/etc/hosts
echo 'hosts: resolve' >/alone/etc/nsswitch.conf
[[ $(alone kinds 2>&1) == *'not trusted'* ]]
for bundle in /alone/etc/{ssl/certs/ca-certificates.crt,pki/ca-trust/extracted/pem/tls-ca-bundle.pem}; do
  install -D node/ca.crt "$bundle"
  alone kinds --jq '.. | strings | select(test("^gre+ter$"))' | grep greeter
  rm "$bundle"
done
kill $!
wait $!
