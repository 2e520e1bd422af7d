package rook

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// This file finds what keeps Rook from reconciling a CephCluster while its phase stays Ready, apart from
// SkipReconcileLabel (rook v1.21 pkg/operator/ceph/cluster/controller.go, cluster.go and predicate.go). Each function
// returns clauses that name a cause and its remedy. A failed reconcile needs no entry, as it changes the phase.

// IgnoreUpdatesLabel with the value "true" makes Rook ignore the changes of a CephCluster.
const IgnoreUpdatesLabel = "do_not_reconcile"

// ownNamespaceOnly is the setting with which Rook's operator only watches the namespace that it runs in.
const ownNamespaceOnly = "ROOK_CURRENT_NAMESPACE_ONLY"

// ReadSkips returns the causes in the CephCluster itself.
func ReadSkips(u *unstructured.Unstructured) (causes []string) {
	confirmation, _, _ := unstructured.NestedString(u.Object, "spec", "cleanupPolicy", "confirmation")
	if confirmation == "yes-really-destroy-data" {
		causes = append(causes,
			"spec.cleanupPolicy.confirmation is set: remove it, unless you are about to destroy the cluster")
	}
	directory, _, _ := unstructured.NestedString(u.Object, "spec", "dataDirHostPath")
	if directory = path.Clean(directory); slices.Contains([]string{"/etc/ceph", "/rook", "/var/log/ceph"}, directory) {
		causes = append(causes, "spec.dataDirHostPath is "+directory+", which Rook reserves: use another directory")
	}
	if u.GetLabels()[IgnoreUpdatesLabel] == "true" {
		causes = append(causes, "the CephCluster has the "+IgnoreUpdatesLabel+" label: remove it")
	}
	return causes
}

// Skips returns the causes in the operator for a CephCluster in the namespace. An operator that wasn't found has none.
func (s Settings) Skips(namespace string) (causes []string) {
	operator := s.Operator
	if operator == nil {
		return nil
	}
	if replicas := operator.Spec.Replicas; replicas != nil && *replicas == 0 {
		causes = append(causes, fmt.Sprintf("Deployment %s/%s has 0 replicas: scale it up after your maintenance",
			operator.Namespace, operator.Name))
	}
	if setting := s.OfOperator(ownNamespaceOnly); setting.Value == "true" && operator.Namespace != namespace {
		causes = append(causes, setting.Source+" limits the operator to its own namespace: set it to false")
	}
	return causes
}

// SkipsOfDuplicates returns the cause if a namespace has other CephClusters besides the one that runs. Rook then
// ignores all of them, which includes the end of a pause and the first reconcile after a restart of the operator.
func SkipsOfDuplicates(others []unstructured.Unstructured) []string {
	if len(others) == 0 {
		return nil
	}
	var names []string
	for i := range others[:min(len(others), MaxEntries)] {
		names = append(names, others[i].GetName())
	}
	return []string{"the namespace has another CephCluster, " + strings.Join(names, ", ") +
		": only keep the one that owns the daemons"}
}
