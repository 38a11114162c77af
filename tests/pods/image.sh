#!/usr/bin/env bash
# Builds the images for the tests in pods, without a Docker engine or a registry.
#
#   tests/pods/image.sh BUILD
#
# The plugins of the tests are added to our image as the documentation says. The results are in BUILD/images.
source "$(dirname "$0")/../../packaging/release/buildah.sh"

goaktd_image docker-archive:application.tar:registry.example.com/bank:1.0.0 "$build/plugins" \
  'COPY bank.so rolled_plugin.so whole_plugin.so /usr/lib/goaktd/plugins/'

# This container holds the namespaces of each pod.
mkdir sandbox
cp --parents /bin/sleep $(ldd /bin/sleep | grep -o '/\S*') sandbox/
image docker-archive:sandbox.tar:localhost/sandbox:1 sandbox <<END
FROM scratch
COPY . /
ENTRYPOINT ["/bin/sleep", "infinity"]
END

mv application.tar sandbox.tar "$build/images/"
