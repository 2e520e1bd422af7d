# Runs what does not fit into the time limit of .ci/run. Each target has a machine of its own, because some compare times.
name: nightly
on:
  schedule:
    - cron: "41 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        target: [race, bench-short, stress-short, simulate-moves, simulate-broken, simulate-disasters, e2e, e2e-range, e2e-controls, e2e-move-faults, e2e-volumes, e2e-groups]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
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
          key: programs-${{ hashFiles('e2e/support/assets/**', '.ci/tools/lint/go.sum') }}
      # The short measurements have a time limit, which the first compilation would exceed.
      - run: make demo
      - run: make ${{ matrix.target }}
  # Users run these images, whereas the other tests take Ceph from Debian.
  published-ceph:
    strategy:
      fail-fast: false
      matrix:
        tag: [v19, v20, v21]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: debian:12
      options: --privileged --cgroupns=host
    steps:
      - run: apt-get update -q && apt-get install -qy --no-install-recommends ca-certificates git make gcc libc6-dev util-linux skopeo
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-go@4a3601121dd01d1626a1e23e37211e3254c1c06c # v6.4.0
        with:
          go-version: 1.27.x
          cache-dependency-path: "**/go.sum"
      - name: Pull the image from the repository that the volume agent uses by default
        run: |
          image=$(sed -n 's/^ *cephImage: *//p' manifests/chart/values.yaml)
          skopeo copy "docker://${image%:*}:${{ matrix.tag }}" docker-archive:/tmp/ceph.tar
      - run: make e2e-volumes CEPH_IMAGE=/tmp/ceph.tar
  upgrade:
    uses: ./.github/workflows/upgrade.yaml
  # The releases of Rook, its CSI driver and the other projects are inputs of these tests.
  rook:
    strategy:
      fail-fast: false
      matrix:
        recipe: [mcs, takeover, submariner, round-trip, osds, by-hand, cephfs, consumer, peers, outages, host-network, flux, argocd, operators]
        include:
          # These sites start at global IPs, so the migration begins with a rollback, which the release check leaves out.
          - {recipe: sites, targets: sites-up e2e-migration e2e-story sites-down}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: debian:12
      # Rook's pods need the loop devices that appear after the start of this container, and containerd cannot
      # keep its overlays on the container's own.
      options: --privileged --cgroupns=host --volume /dev:/dev --volume /var/tmp
    steps:
      - run: apt-get update -q && apt-get install -qy --no-install-recommends ca-certificates git make gcc libc6-dev util-linux skopeo curl
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-go@4a3601121dd01d1626a1e23e37211e3254c1c06c # v6.4.0
        with:
          go-version: 1.27.x
          cache-dependency-path: "**/go.sum"
      - run: .ci/pull-releases /tmp/releases ${{ matrix.recipe }} >/tmp/variables
      - run: xargs -a /tmp/variables make ${{ matrix.targets || 'e2e-rook' }} RECIPES=${{ matrix.recipe }}
