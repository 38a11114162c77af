# Runs a test command on a new Debian system. ci.yml and full.yml call it.
name: test

on:
  workflow_call:
    inputs:
      command:
        type: string
        required: true
      image:
        type: string
        default: debian:12
      timeout-minutes:
        type: number
        required: true

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.timeout-minutes }}
    container:
      image: ${{ inputs.image }}
      # The tests create network and mount namespaces. The init process reaps the nodes that they kill.
      options: --privileged --init
    steps:
      # The scripts install the Debian packages that the build and the tests need.
      - name: Install what the actions need
        run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # The parts `lint` and `alone` need earlier commits.
          persist-credentials: false
      - uses: actions/setup-go@v5
        with:
          go-version-file: tests/interop/goakt-peer/go.mod
          cache-dependency-path: tests/interop/*/go.sum
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Test
        env:
          COMMAND: ${{ inputs.command }}
        run: |
          git config --global --add safe.directory "$PWD"
          $COMMAND
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: reports-${{ job.container.id }}
          path: |
            build/reports/*.log
            build/reports/*.xml
            build/dev/faults
