package rook

import "k8s.io/apimachinery/pkg/util/version"

var (
	// MinRook is the oldest supported release. It is the first that reads SkipReconcileLabel on a CephCluster. Before
	// 1.18.5, Rook also reports the phase Ready in the middle of a reconcile, so nothing would show that it is idle.
	MinRook = version.MustParseGeneric("1.18.9")
	// MinCeph is the oldest supported Ceph release. It is the first in which an OSD can bind to a different address
	// from the one that it advertises.
	MinCeph = version.MustParseGeneric("17.2.6")
)

// OlderThan reports whether the version in text is older than minimum. It returns false if text can't be parsed.
func OlderThan(text string, minimum *version.Version) bool {
	parsed, err := version.ParseGeneric(text)
	return err == nil && parsed.LessThan(minimum)
}
