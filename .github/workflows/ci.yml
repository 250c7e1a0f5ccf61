name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch: # runs everything

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # .ci/run installs its tools as root on Debian. The tests create namespaces and loop devices.
    container:
      image: golang:1.27-bookworm
      options: --privileged --init --volume /dev:/dev
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the tests build the last release, and make check compares with the base
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: git config --system --add safe.directory '*'
      - run: bash .ci/run
        env:
          CHECK_BASE: ${{ github.event.pull_request.base.sha || github.event.before || 'all' }}
