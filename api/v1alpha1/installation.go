package v1alpha1

// The names of the objects of an installation.
const (
	// Name is the name of the Deployment and the ServiceAccount of the manager, and the default name of their
	// namespace.
	Name = "rook-clusterset"
	// WriterName is the name of the ClusterRole with the writes of the manager, and of its RoleBinding in each of
	// Rook's namespaces.
	WriterName = "rook-clusterset-writer"
	// MonBudgetName is the name of the PodDisruptionBudget that protects the other mons while a migration has taken
	// one down. The leader creates it.
	MonBudgetName = "rook-clusterset-mons"
	// LeaseName is the name of the Lease of the leader.
	LeaseName = "rook-clusterset-exporter"
)
