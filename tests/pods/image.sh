#!/usr/bin/env bash
# Builds the images for the tests in pods, without a Docker engine or a registry.
#
#   tests/pods/image.sh BUILD
#
# The last stage of our Dockerfile runs unchanged. BUILD/packages stands in for its first stage, and a minimal Debian 12
# for debian:12-slim. The plugins of the tests are added as the documentation says. The results are in BUILD/images.
set -euo pipefail
[ $$ = 1 ] || exec unshare --mount-proc --pid --fork --kill-child "$0" "$@"

build=$(realpath "${1:?usage: tests/pods/image.sh BUILD}")
dockerfile=$(realpath "$(dirname "$0")/../../Dockerfile")
work=$(mktemp -d)
trap 'rm -rf --one-file-system "$work"' EXIT
cd "$work"

# image TAG CONTEXT [OPTION...] reads the instructions from its standard input.
image() {
  cat >Dockerfile
  CONTAINERS_CONF=$work/containers.conf TMPDIR=$work \
    buildah --root "$work/layers" --runroot "$work/run" --storage-driver overlay build --isolation chroot --format docker \
    --pull-never --ulimit nofile=1024:1024 --ulimit nproc=16384:16384 --file "$work/Dockerfile" --tag "$1" "${@:3}" "$2" >log 2>&1 || {
    cat log
    exit 1
  }
}

mkdir -p "$build/images/base" sandbox stage/source/build/release/packages
if [ ! -e "$build/images/base/debian.tar" ]; then
  mmdebstrap --quiet --variant=minbase --dpkgopt=force-unsafe-io bookworm debian.tar </dev/null
  mv debian.tar "$build/images/base/"
fi
# Buildah has no options for the places of its caches.
for folder in /var/lib /var/cache; do mount -t tmpfs tmpfs $folder; done
printf '[network]\nnetwork_config_dir = "%s"\n' "$work/network" >containers.conf

image debian:12-slim "$build/images/base" <<END
FROM scratch
ADD debian.tar /
ENV PATH=/usr/sbin:/usr/bin:/sbin:/bin
END

cp "$build"/packages/*.deb stage/source/build/release/packages/
image docker-archive:application.tar:registry.example.com/bank:1.0.0 "$build/plugins" --build-context "build=$work/stage" <<END
$(awk '/^FROM / { ++stage } stage == 2' "$dockerfile")
COPY bank.so whole_plugin.so /usr/lib/goaktd/plugins/
END

# This container holds the namespaces of each pod.
cp --parents /bin/sleep $(ldd /bin/sleep | grep -o '/\S*') sandbox/
image docker-archive:sandbox.tar:localhost/sandbox:1 sandbox <<END
FROM scratch
COPY . /
ENTRYPOINT ["/bin/sleep", "infinity"]
END

mv application.tar sandbox.tar "$build/images/"
