# Makes the files of a release, tries them in clean systems, and publishes them. CONTRIBUTING.md has the steps before it.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  files:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: debian:12
      # The scripts create namespaces. Buildah cannot keep its layers on the overlay file system of the container.
      options: --privileged --init --volume /tmp
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Compare the tag with the version
        run: |
          source scripts/lib.sh
          [ "$GITHUB_REF_NAME" = "v$(project_version)" ] || fail "the tag is $GITHUB_REF_NAME, but the version is $(project_version)"
      - name: Make and try the files
        run: |
          source scripts/lib.sh
          packages build package-test
          /usr/bin/python3 scripts/checks/compatibility.py --release
          scripts/test-packages
      - uses: actions/upload-artifact@v4
        with:
          name: dist
          path: build/release/dist
  publish:
    needs: files
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: dist
      - name: Publish
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum --check SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "goakt-cpp ${GITHUB_REF_NAME#v}" \
            --notes "See the [changelog]($GITHUB_SERVER_URL/$GH_REPO/blob/$GITHUB_REF_NAME/CHANGELOG.md)." ./*
