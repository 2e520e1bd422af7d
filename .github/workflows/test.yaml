name: test
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
permissions:
  contents: read
concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true
jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        job: [checks, packages, scenarios, mcs, volumes]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # Debian 12, and privileged, for `make e2e`: it makes nodes out of namespaces, mounts and cgroups.
    container:
      image: debian:12
      options: --privileged --cgroupns=host
    steps:
      - run: apt-get update -q && apt-get install -qy --no-install-recommends ca-certificates git make gcc libc6-dev util-linux
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-go@4a3601121dd01d1626a1e23e37211e3254c1c06c # v6.4.0
        with:
          go-version: 1.27.x
          cache-dependency-path: "**/go.sum"
      # What is built from source once: the programs that tests start, the linter, Ceph's image.
      - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: ~/.cache/rook-clusterset
          key: programs-${{ matrix.job }}-${{ hashFiles('e2e/support/assets/**', '.ci/tools/lint/go.sum') }}
      - run: .ci/run ${{ matrix.job }}
