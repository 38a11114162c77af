# The checks of every change. CONTRIBUTING.md describes them.
name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  ci:
    uses: ./.github/workflows/test.yml
    with:
      command: .ci/run
      timeout-minutes: 90
  asan:
    uses: ./.github/workflows/test.yml
    with:
      command: scripts/test asan
      timeout-minutes: 90
