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
        target: [race, bench-short, stress-short, simulate-moves, simulate-broken, e2e, e2e-controls, e2e-move-faults, e2e-volumes, e2e-groups]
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
  # The release of Rook and its CSI driver are inputs of the test. They come from Rook's repository and from the official images.
  rook:
    strategy:
      fail-fast: false
      matrix:
        part: [mcs, takeover, failover, peers, host-network, migration, nodes, rollback, osds, by-hand, volumes, consumer, quick-start, verify, agent, rehearsal, points, cephfs, group]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: debian:12
      # Rook's pods need the loop devices that appear after the start of this container, and containerd cannot
      # keep its overlays on the container's own.
      options: --privileged --cgroupns=host --volume /dev:/dev --volume /var/tmp
    env:
      ROOK_RELEASE: v1.20.6
    steps:
      - run: apt-get update -q && apt-get install -qy --no-install-recommends ca-certificates git make gcc libc6-dev util-linux skopeo
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-go@4a3601121dd01d1626a1e23e37211e3254c1c06c # v6.4.0
        with:
          go-version: 1.27.x
          cache-dependency-path: "**/go.sum"
      - run: git clone --depth 1 --branch "$ROOK_RELEASE" https://github.com/rook/rook /tmp/rook
      - run: skopeo copy "docker://rook/ceph:$ROOK_RELEASE" "docker-archive:/tmp/rook.tar:rook/ceph:$ROOK_RELEASE"
      - name: Pull the images of the CSI driver that this release of Rook names
        run: |
          mkdir /tmp/csi
          for image in $(grep -E '/(cephcsi|ceph-csi-operator|csi-[a-z-]+):' /tmp/rook/deploy/examples/images.txt); do
            name=$(basename "${image%:*}")
            skopeo copy "docker://$image" "docker-archive:/tmp/csi/$name.tar:$image"
          done
      - name: Pull the snapshot controller, which Rook leaves to the distribution of Kubernetes
        run: |
          # It is published beside csi-snapshotter, with the same version.
          image=$(sed -n 's|/csi-snapshotter:|/snapshot-controller:|p' /tmp/rook/deploy/examples/images.txt)
          skopeo copy "docker://$image" dir:/tmp/image
          # The test runs the static program, which is in one of the layers.
          for blob in /tmp/image/*; do tar -xf "$blob" -C /tmp/csi --no-anchored snapshot-controller 2>/dev/null || true; done
          test -x /tmp/csi/snapshot-controller
          git clone --depth 1 --branch "${image##*:}" https://github.com/kubernetes-csi/external-snapshotter /tmp/snapshotter
          mkdir /tmp/csi/snapshot-crds
          cp /tmp/snapshotter/client/config/crd/*_*.yaml /tmp/csi/snapshot-crds
      - run: make e2e-rook ROOK_EXAMPLES=/tmp/rook/deploy/examples ROOK_IMAGE=/tmp/rook.tar CSI=/tmp/csi PARTS=${{ matrix.part }}
