package v1alpha1

// The names of the objects that the manifests install.
const (
	// Name is the name of the Deployment and the ServiceAccount of the manager, and the default name of their
	// namespace.
	Name = "rook-clusterset"
	// LeaseName is the name of the Lease of the leader.
	LeaseName = "rook-clusterset-exporter"
)
