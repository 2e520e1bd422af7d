package rook

import "k8s.io/apimachinery/pkg/util/version"

var (
	// MinRook is the oldest supported release. Since then, the addresses of mons are in the ConfigMap and every OSD has
	// ROOK_POD_IP.
	MinRook = version.MustParseGeneric("1.11")
	// MinCeph is the oldest supported release. Since then, an OSD can bind another address than it advertises.
	MinCeph = version.MustParseGeneric("17.2.6")
)

// OlderThan returns false if the version is unknown.
func OlderThan(text string, minimum *version.Version) bool {
	parsed, err := version.ParseGeneric(text)
	return err == nil && parsed.LessThan(minimum)
}

// MinPause is the oldest release of Rook that reads SkipReconcileLabel on a CephCluster. Mons are still replaced with
// the label.
var MinPause = version.MustParseGeneric("1.18.9")

// MinOKToStopOnOneHost is the oldest release of Rook that asks Ceph before it stops an OSD if all are on one host (read
// in pkg/daemon/ceph/client/upgrade.go).
var MinOKToStopOnOneHost = version.MustParseGeneric("1.16.4")
