package rook

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ControlledBy returns an owner reference that makes Rook notice the deletion of the object. It does not block the deletion of the
// CephCluster, which would need the right to set finalizers of CephClusters.
func ControlledBy(c Cluster) metav1.OwnerReference {
	return metav1.OwnerReference{
		APIVersion:         CephGroup + "/" + CephAPIVersion,
		Kind:               CephClusterKind,
		Name:               c.Name,
		UID:                c.UID,
		Controller:         new(true),
		BlockOwnerDeletion: new(false),
	}
}

// WithoutCephClusters returns the other owners. If a CephCluster owned an export, the garbage collector would delete the export with it
// and release the global IP, although Rook can restore a deleted CephCluster with its daemons.
func WithoutCephClusters(owners []metav1.OwnerReference) []metav1.OwnerReference {
	return slices.DeleteFunc(slices.Clone(owners), isCephCluster)
}

func isCephCluster(owner metav1.OwnerReference) bool { return isOfRook(owner, CephClusterKind) }

func isOfRook(owner metav1.OwnerReference, kind string) bool {
	return owner.Kind == kind && strings.HasPrefix(owner.APIVersion, CephGroup+"/")
}

// rooksManager is the value of ManagedByLabel on Services that Rook creates.
const rooksManager = "rook-ceph-operator"

// IsRooks returns whether Rook created a Service or ServiceExport in its own multi-cluster mode: a CephCluster owns it, and no other
// tool manages it (rook v1.19 pkg/operator/k8sutil/service.go).
func IsRooks(manager string, owners []metav1.OwnerReference) bool {
	return slices.ContainsFunc(owners, isCephCluster) && (manager == "" || manager == rooksManager)
}

const managedValue = "true"

// ManagedLabels returns the labels of everything that rook-clusterset creates.
func ManagedLabels() map[string]string {
	return map[string]string{ManagedLabel: managedValue, ManagedByLabel: Manager}
}

// IsManaged returns whether rook-clusterset manages the object with these labels. It never changes or deletes another one.
func IsManaged(labels map[string]string) bool { return labels[ManagedLabel] == managedValue }
