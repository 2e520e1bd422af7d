# Builds and packs the kubectl plugin. Run it with `make release`, which sets the environment variables and adds the other files of a
# release. All times, owners and modes are fixed, so that the same commit gives the same files.
version: 2
project_name: rook-clusterset
dist: bin/goreleaser

# The version comes from the file VERSION and not from a tag, so that a release can be built and verified before it's tagged.
snapshot:
  version_template: '{{ trimprefix .Env.VERSION "v" }}'
# .ci/publish creates the release on GitHub.
release:
  disable: true
# .ci/release writes the checksums, because GoReleaser's wouldn't include the krew manifest.
checksum:
  disable: true

builds:
  - &build
    id: unix
    # .ci/release passes the same platforms to hack/notices.
    targets: [linux_amd64, linux_arm64, darwin_amd64, darwin_arm64]
    # kubectl looks for this name when it runs `kubectl rook-clusterset`.
    binary: kubectl-rook_clusterset
    env: [CGO_ENABLED=0]
    flags: [-buildvcs=false, -trimpath]
    ldflags: ["-s -w -X main.version=v{{ .Version }}"]
    # This sets the time of the program in the archives. GoReleaser 2.11 ignores an mtime in builds_info.
    mod_timestamp: "{{ .Env.COMMIT_TIMESTAMP }}"
  - <<: *build
    id: windows
    targets: [windows_amd64]

archives:
  - id: unix
    ids: [unix]
    name_template: &name kubectl-rook_clusterset-v{{ .Version }}-{{ .Os }}-{{ .Arch }}
    builds_info: &executable {owner: root, group: root, mode: 0755}
    files:
      - &license
        src: LICENSE
        info: &readable {owner: root, group: root, mode: 0644, mtime: "{{ .Env.COMMIT_DATE }}"}
      - &notices
        src: bin/THIRD_PARTY_NOTICES
        strip_parent: true
        info: *readable
      # The completion is a script and not a symbolic link, because krew rejects archives that contain links.
      - src: hack/kubectl_complete-rook_clusterset
        strip_parent: true
        info: {<<: *readable, mode: 0755}
  - id: windows
    ids: [windows]
    formats: [zip]
    name_template: *name
    builds_info: *executable
    files: [*license, *notices]

nfpms:
  # The name of a deb package can't contain an underscore.
  - package_name: kubectl-rook-clusterset
    ids: [unix]
    formats: [deb, rpm]
    file_name_template: *name
    description: &summary Disaster recovery between Rook Ceph clusters
    homepage: &home https://github.com/rook-clusterset/rook-clusterset
    maintainer: The rook-clusterset authors <https://github.com/rook-clusterset/rook-clusterset>
    license: Apache-2.0
    mtime: "{{ .Env.COMMIT_DATE }}"
    rpm:
      buildhost: localhost
    contents:
      - src: kubectl-rook_clusterset
        dst: /usr/bin/kubectl_complete-rook_clusterset
        type: symlink
        file_info: {mode: 0777, mtime: "{{ .Env.COMMIT_DATE }}"}
      - src: LICENSE
        dst: /usr/share/doc/kubectl-rook-clusterset/copyright
        file_info: *readable
      - src: bin/THIRD_PARTY_NOTICES
        dst: /usr/share/doc/kubectl-rook-clusterset/THIRD_PARTY_NOTICES
        file_info: *readable

krews:
  - homepage: *home
    short_description: *summary
    description: |
      Checks the requirements of rook-clusterset, shows the global IP of each mon
      and OSD, and connects two clusters for mirroring. For disaster recovery, it
      protects, verifies and fails over PVCs.
    url_template: https://github.com/rook-clusterset/rook-clusterset/releases/download/v{{ .Version }}/{{ .ArtifactName }}
