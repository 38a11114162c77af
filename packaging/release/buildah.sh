# Builds images without a Docker engine or a registry. The script that sources this file has a build folder as its
# first argument, and starts again in namespaces of its own.
[ $$ = 1 ] || exec unshare --mount-proc --pid --fork --kill-child "$0" "$@"
build=$(realpath "${1:?the first argument must be a build folder}")
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

# image TAG CONTEXT [OPTION...] reads the instructions from its standard input.
image() {
  cat >Dockerfile
  CONTAINERS_CONF=$work/containers.conf TMPDIR=$work quietly \
    buildah --root "$work/layers" --runroot "$work/run" --storage-driver overlay build --isolation chroot --format docker \
    --pull-never --ulimit nofile=1024:1024 --ulimit nproc=16384:16384 --file "$work/Dockerfile" --tag "$1" "${@:3}" "$2"
}

# goaktd_image TAG CONTEXT [INSTRUCTION] runs the last stage of our Dockerfile unchanged, and then the instruction.
# BUILD/packages stands in for its first stage, and a minimal Debian 12 for debian:12-slim.
goaktd_image() {
  image debian:12-slim "$build/images/base" <<END
FROM scratch
ADD debian.tar /
ENV PATH=/usr/sbin:/usr/bin:/sbin:/bin
END
  install -D -m 644 -t stage/source/build/release/packages "$build"/packages/*.deb
  image "$1" "$2" --build-context "build=$work/stage" <<END
$(awk '/^FROM / { ++stage } stage == 2' "$top/Dockerfile")
${3:-}
END
}

# The base is kept for a day, so that images have current security updates.
mkdir -p "$build/images/base"
if [ -z "$(find "$build/images/base" -name debian.tar -mtime 0)" ]; then
  mmdebstrap --quiet --variant=minbase --dpkgopt=force-unsafe-io --customize-hook='rm -f "$1"/etc/hostname "$1"/etc/resolv.conf' \
    bookworm debian.tar </dev/null
  mv debian.tar "$build/images/base/"
fi
# Buildah has no options for the places of its caches.
for folder in /var/lib /var/cache; do mount -t tmpfs tmpfs $folder; done
printf '[network]\nnetwork_config_dir = "%s"\n' "$work/network" >containers.conf
