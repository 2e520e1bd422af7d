package rook

import (
	"cmp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// OperatorAccount is the name of the operator's ServiceAccount in the manifests and the Helm chart of every Rook
// release (rook v1.19 deploy/examples/operator.yaml, deploy/charts/rook-ceph/templates/deployment.yaml). Kustomize and
// other charts can rename it.
const OperatorAccount = "rook-ceph-system"

// ServiceAccount returns the ServiceAccount with this username, or the zero value for any other user.
func ServiceAccount(username string) types.NamespacedName {
	account, _ := strings.CutPrefix(username, "system:serviceaccount:")
	namespace, name, _ := strings.Cut(account, ":")
	if account == username || namespace == "" || name == "" {
		return types.NamespacedName{}
	}
	return types.NamespacedName{Namespace: namespace, Name: name}
}

// RunsOperator reports whether a Deployment runs Rook's operator. It also looks at the command, because Kustomize and
// other charts can change the name and the labels.
func RunsOperator(d *appsv1.Deployment) bool {
	return d.Name == OperatorName || d.Spec.Template.Labels[AppLabel] == OperatorName ||
		slices.ContainsFunc(d.Spec.Template.Spec.Containers, func(c corev1.Container) bool {
			return strings.Contains(strings.Join(slices.Concat(c.Command, c.Args), " "), "ceph operator")
		})
}

// AccountOf returns the ServiceAccount of the pods of a Deployment.
func AccountOf(d *appsv1.Deployment) types.NamespacedName {
	return types.NamespacedName{
		Namespace: d.Namespace, Name: cmp.Or(d.Spec.Template.Spec.ServiceAccountName, "default"),
	}
}

// Operator is the state of the Deployment of Rook's operator.
type Operator struct {
	// Known is true if a Deployment of the operator was found, and Running is true if one of its pods is ready.
	Known, Running bool
}
