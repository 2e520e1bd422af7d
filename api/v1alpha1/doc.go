// Package v1alpha1 is the API of rook-clusterset: the CephClusterAddresses, MonMove and StandbyClaims kinds, the names
// of our labels, annotations and objects, and the settings that the leader publishes. Other programs may import it, so
// it only has types and constants, and no clients or decisions.
//
// +kubebuilder:object:generate=true
// +kubebuilder:validation:Optional
// +groupName=rook-clusterset.io
package v1alpha1
