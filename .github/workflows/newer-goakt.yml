# The tests with a GoAkt after 4.4.3. tests/interop/build_newer_peer.sh pins its revision.
name: newer-goakt

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
    paths: ["lib/goakt/cluster/**", "lib/goakt/remote/**", "tests/interop/**"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  newer-goakt:
    uses: ./.github/workflows/test.yml
    with:
      command: scripts/test newer-goakt
      timeout-minutes: 60
