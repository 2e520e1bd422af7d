package rookstandin

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// NewOperatorDeployment returns the Deployment of Rook's operator. Its pods run nothing, because an Operator runs in
// the process that starts it, but rook-clusterset looks for them.
func NewOperatorDeployment(namespace string, replicas int32) *appsv1.Deployment {
	labels := map[string]string{"app": "rook-ceph-operator"}
	d := &appsv1.Deployment{Namespace: namespace, Name: "rook-ceph-operator"}
	d.Spec.Replicas = &replicas
	d.Spec.Selector = &metav1.LabelSelector{MatchLabels: labels}
	d.Spec.Template.Labels = labels
	d.Spec.Template.Spec.Containers = []corev1.Container{{Name: d.Name, Image: "rook"}}
	return d
}
