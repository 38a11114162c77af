# All checks, with new seeds: every night, for each release, and on request.
name: full

on:
  schedule:
    - cron: "17 2 * * *"
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  full:
    uses: ./.github/workflows/test.yml
    with:
      command: scripts/test full
      timeout-minutes: 360
  debian-13:
    uses: ./.github/workflows/test.yml
    with:
      command: scripts/test programs slow-programs
      image: debian:13
      timeout-minutes: 60
