apiVersion: v2
name: rook-clusterset
description: Gives the mons and OSDs of Rook global IPs in a clusterset
type: application
# `make generate` writes both versions from the file VERSION.
version: 0.1.0
appVersion: v0.1.0
kubeVersion: ">=1.30.0-0"
home: https://github.com/rook-clusterset/rook-clusterset
icon: https://raw.githubusercontent.com/rook-clusterset/rook-clusterset/main/manifests/chart/icon.svg
sources:
  - https://github.com/rook-clusterset/rook-clusterset
keywords: [rook, ceph, multicluster, submariner]
maintainers:
  - name: The rook-clusterset authors
    url: https://github.com/rook-clusterset/rook-clusterset
