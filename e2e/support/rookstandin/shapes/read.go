package shapes

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// ListOf returns an empty list for a kind.
func ListOf(kind schema.GroupVersionKind) *unstructured.UnstructuredList {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(kind)
	return list
}

// SecretText returns a value of a Secret, also if a fake API server has not moved stringData into data.
func SecretText(secret *corev1.Secret, key string) string {
	if text, ok := secret.StringData[key]; ok {
		return text
	}
	return string(secret.Data[key])
}

// CommandLines returns the commands of all containers of a daemon.
func CommandLines(d *appsv1.Deployment) string {
	var lines strings.Builder
	pod := d.Spec.Template.Spec
	for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
		lines.WriteString(
			c.Name + "\x00" + strings.Join(c.Command, "\x00") + "\x00" + strings.Join(c.Args, "\x00") + "\n")
	}
	return lines.String()
}

// IsCanary reports whether the object is a canary, or a pod of one.
func IsCanary(o client.Object) bool {
	_, canary := o.GetLabels()[CanaryLabel]
	return canary
}
