// Package manifests embeds the manifests that `kubectl apply` installs, so that the program and its tests can read
// them. Changes belong in the Helm chart and not in the embedded files, which `go generate` renders from the chart.
package manifests

import _ "embed"

// Install is the content of install.yaml.
//
//go:embed install.yaml
var Install []byte

// Agent is the content of agent.yaml: the volume agent for the CephCluster in the namespace rook-ceph.
//
//go:embed agent.yaml
var Agent []byte

// KeepAddresses is the content of keep-addresses.yaml, for Kubernetes 1.36 and later. It has both
// MutatingAdmissionPolicies: the one that keeps addresses, and the one that moves a mon.
//
//go:embed keep-addresses.yaml
var KeepAddresses []byte
