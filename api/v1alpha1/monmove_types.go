package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// MonMove records that a mon is moving to another address. rook-clusterset creates it, and deletes it when the move has
// ended. While it exists, an admission policy adds an init container to the mon's new pods, which changes the address
// in the monmap. A namespace has at most one MonMove, so that only one mon moves at a time.
//
// +kubebuilder:object:root=true
// +kubebuilder:validation:XValidation:rule="self.metadata.name == 'current'",message="the name must be current"
// +kubebuilder:printcolumn:name="Mon",type=string,JSONPath=`.spec.mon`
// +kubebuilder:printcolumn:name="From",type=string,JSONPath=`.spec.from`
// +kubebuilder:printcolumn:name="To",type=string,JSONPath=`.spec.to`
// +kubebuilder:printcolumn:name="Since",type=date,JSONPath=`.spec.since`
// +kubebuilder:printcolumn:name="Return Cause",type=string,JSONPath=`.spec.returnCause`
type MonMove struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitzero"`

	// Spec names the mon and its addresses.
	Spec MonMoveSpec `json:"spec"`
}

// MonMoveList is a list of MonMoves.
//
// +kubebuilder:object:root=true
type MonMoveList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`

	Items []MonMove `json:"items"`
}

// MonMoveSpec names a mon and its addresses.
type MonMoveSpec struct {
	// ObjectUID is the UID of this object, which the manager adds right after creating it. A MonMove whose real UID
	// differs, for example because it was restored from a backup, has no effect.
	//
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="objectUID cannot be changed"
	ObjectUID string `json:"objectUID,omitempty"`
	// DeploymentUID is the UID of the mon's Deployment. The manager only gives the new address to that Deployment.
	//
	// +kubebuilder:validation:MaxLength=64
	DeploymentUID string `json:"deploymentUID,omitempty"`
	// Mon is the ID of the mon, for example a.
	//
	// +kubebuilder:validation:Pattern=`^[a-z]{1,6}$`
	// +kubebuilder:validation:MaxLength=6
	Mon string `json:"mon"`
	// From is the IP address that the mon is leaving.
	//
	// +kubebuilder:validation:Pattern=`^([0-9]{1,3}([.][0-9]{1,3}){3}|[0-9a-f]{0,4}(:[0-9a-f]{0,4}){2,7})$`
	// +kubebuilder:validation:MaxLength=39
	From string `json:"from"`
	// To is the IP address that the mon is moving to. Rook's mon endpoints contain it from the start of the move.
	//
	// +kubebuilder:validation:Pattern=`^([0-9]{1,3}([.][0-9]{1,3}){3}|[0-9a-f]{0,4}(:[0-9a-f]{0,4}){2,7})$`
	// +kubebuilder:validation:MaxLength=39
	To string `json:"to"`
	// Since is when the move in this direction began.
	Since metav1.Time `json:"since"`
	// ReturnCause is why the mon is going back to its original address. It is empty unless the move has failed.
	//
	// +kubebuilder:validation:MaxLength=1024
	ReturnCause string `json:"returnCause,omitempty"`
}

// The names that a move uses.
const (
	// MonMoveName is the name of the only MonMove of a namespace.
	MonMoveName = "current"
	// MoveMonName is the name of the MutatingAdmissionPolicy, of its binding, and of the init container that it adds.
	MoveMonName = "rook-clusterset-move-mon"
)
