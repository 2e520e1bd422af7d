package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

var (
	// GroupVersion is the group and the version of this API.
	GroupVersion = schema.GroupVersion{Group: "rook-clusterset.io", Version: "v1alpha1"}
	// AddressesKind is the kind of CephClusterAddresses.
	AddressesKind = GroupVersion.WithKind("CephClusterAddresses")
	// MonMoveKind is the kind of MonMove.
	MonMoveKind = GroupVersion.WithKind("MonMove")
)

// AddressesResource is the plural of AddressesKind.
const AddressesResource = "cephclusteraddresses"

// MonMoveResource is the plural of MonMoveKind.
const MonMoveResource = "monmoves"

// AddToScheme adds the types of this API to a scheme.
func AddToScheme(scheme *runtime.Scheme) error {
	scheme.AddKnownTypes(GroupVersion, &CephClusterAddresses{}, &CephClusterAddressesList{}, &MonMove{}, &MonMoveList{},
		&StandbyClaims{}, &StandbyClaimsList{})
	metav1.AddToGroupVersion(scheme, GroupVersion)
	return nil
}
