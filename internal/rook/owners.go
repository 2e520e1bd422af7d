package rook

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// WithoutCephClusters returns a copy of the owner references without those to a CephCluster. If a CephCluster owned an
// export, deleting the CephCluster would garbage-collect the export and release its global IP, even though Rook can
// restore a deleted CephCluster together with its daemons.
func WithoutCephClusters(owners []metav1.OwnerReference) []metav1.OwnerReference {
	return slices.DeleteFunc(slices.Clone(owners), isCephCluster)
}

func isCephCluster(owner metav1.OwnerReference) bool { return isOfRook(owner, CephClusterKind) }

func isOfRook(owner metav1.OwnerReference, kind string) bool {
	return owner.Kind == kind && strings.HasPrefix(owner.APIVersion, CephGroup+"/")
}

// rooksManager is the value of ManagedByLabel on Services that Rook creates.
const rooksManager = "rook-ceph-operator"

// IsRooks returns whether Rook created a Service or ServiceExport in its own multi-cluster mode: a CephCluster owns it,
// and no other tool manages it (rook v1.19 pkg/operator/k8sutil/service.go).
func IsRooks(manager string, owners []metav1.OwnerReference) bool {
	hasOtherManager := manager != "" && manager != rooksManager
	return slices.ContainsFunc(owners, isCephCluster) && !hasOtherManager
}
