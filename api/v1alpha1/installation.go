package v1alpha1

// The names of the objects of an installation.
const (
	// Name is the name of the manager's Deployment and ServiceAccount, and the default name of their namespace.
	Name = "rook-clusterset"
	// WriterName is the name of the ClusterRole that allows the manager's writes, and of the RoleBinding that grants it
	// in each of Rook's namespaces.
	WriterName = "rook-clusterset-writer"
	// MonBudgetName is the name of the PodDisruptionBudget that protects the other mons while a migration has taken
	// one down. The leader creates it.
	MonBudgetName = "rook-clusterset-mons"
	// LeaseName is the name of the Lease for leader election.
	LeaseName = "rook-clusterset-exporter"
)
