// Package v1alpha1 is the API of rook-clusterset: the kind CephClusterAddresses, the labels and annotations that admins
// set, and the settings that the leader publishes.
//
// +kubebuilder:object:generate=true
// +kubebuilder:validation:Optional
// +groupName=rook-clusterset.io
package v1alpha1
