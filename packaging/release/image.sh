#!/usr/bin/env bash
# image.sh BUILD TAG FILE: builds the image from BUILD/packages, as FILE for `docker load`.
source "$(dirname "$0")/buildah.sh"

goaktd_image "docker-archive:image.tar:$2" "$build/packages"
gzip <image.tar >"$3"
