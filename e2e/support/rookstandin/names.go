// Package rookstandin simulates Rook's operator and its Ceph cluster in tests and in the demo.
//
// The Operator writes the same objects as Rook 1.17 to 1.20, in the same order, with the same waits and failures. It
// keeps the addresses of the mons in memory like Rook. By default, package ceph simulates the daemons: a mon gets its
// address from the monmap, and only answers at that address. If the operator has another address in memory, it does not
// reach the mon, like the real operator. Package shapes has the objects, and package recorder records all writes that
// contain mon addresses.
//
// The Model is an Operator without goroutines and with virtual time, for simulations.
//
// The writes are compared with recordings of real operators in testdata/recordings.
//
// Not simulated: version detection, the prepare Jobs (only their reports), disruption budgets, external clusters,
// external and floating mons, zones, PVCs, and all other kinds of Rook.
//
// The package shares no code with the product.
package rookstandin

import (
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// Names of Rook's objects.
const (
	EndpointsConfigMap = shapes.EndpointsConfigMap
	ConfigSecret       = shapes.ConfigSecret
	ConfigOverride     = "rook-config-override"
	// OperatorServiceAccount is the ServiceAccount of the operator in Rook's own manifests.
	OperatorServiceAccount = "rook-ceph-system"
)

// Kinds of Rook and of the CSI operator.
var (
	CephClusterKind    = shapes.CephClusterKind
	CephConnectionKind = shapes.CephConnectionKind
)

// Release is a release of Rook 1.
type Release = shapes.Release

// Node is a node of the cluster.
type Node = ceph.Node

// DefaultNodes are the default nodes.
var DefaultNodes = []Node{
	{Name: "node-1", Address: "192.168.0.1"},
	{Name: "node-2", Address: "192.168.0.2"},
	{Name: "node-3", Address: "192.168.0.3"},
}
