package v1alpha1

// The names of the objects that the manifests install.
const (
	// Name is the name of the Deployment and the ServiceAccount of the manager, and the default name of their
	// namespace.
	Name = "rook-clusterset"
	// WriterName is the name of the ClusterRole with the writes of the manager, and of its RoleBinding in each of
	// Rook's namespaces.
	WriterName = "rook-clusterset-writer"
	// LeaseName is the name of the Lease of the leader.
	LeaseName = "rook-clusterset-exporter"
)
