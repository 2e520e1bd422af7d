name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/test.yaml
  upgrade:
    uses: ./.github/workflows/upgrade.yaml
  release:
    needs: [test, upgrade]
    permissions:
      contents: write
      packages: write
      id-token: write # for cosign
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
      - uses: actions/setup-go@4a3601121dd01d1626a1e23e37211e3254c1c06c # v6.4.0
        with:
          go-version: 1.27.x
          cache-dependency-path: "**/go.sum"
      # make release uses micromamba to install GoReleaser and Syft.
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
      - name: The tag is the version of the tree
        run: test "$GITHUB_REF_NAME" = "$(cat VERSION)"
      - run: make verify-release
      - run: make release
      - uses: sigstore/cosign-installer@6f9f17788090df1f26f669e9d70d6ae9567deba6 # v4.1.2
      - name: Log in to the registry
        env:
          TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
      - run: make publish
        env:
          GH_TOKEN: ${{ github.token }}
