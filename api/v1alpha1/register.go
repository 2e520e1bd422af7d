package v1alpha1

import "k8s.io/apimachinery/pkg/runtime/schema"

// AddressesKind is the kind that holds the state of rook-clusterset. An object has the name and the namespace of its CephCluster.
var AddressesKind = schema.GroupVersionKind{Group: "rook-clusterset.io", Version: "v1alpha1", Kind: "CephClusterAddresses"}

// AddressesResource is the plural of AddressesKind.
const AddressesResource = "cephclusteraddresses"
