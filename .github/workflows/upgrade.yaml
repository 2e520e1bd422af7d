# Upgrades from the last release while a mon is moving. The workflows nightly and release call it.
name: upgrade
on:
  workflow_call:
  workflow_dispatch:
permissions:
  contents: read
jobs:
  upgrade:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # Privileged, because the test makes a network namespace.
    container:
      image: debian:12
      options: --privileged
    steps:
      - run: apt-get update -q && apt-get install -qy --no-install-recommends ca-certificates git make util-linux
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          # The test builds an earlier commit, and finds it by the tags.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-go@4a3601121dd01d1626a1e23e37211e3254c1c06c # v6.4.0
        with:
          go-version: 1.27.x
          cache-dependency-path: "**/go.sum"
      - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: ~/.cache/rook-clusterset
          key: programs-upgrade-${{ hashFiles('e2e/support/assets/**') }}
      - run: make test-upgrade
