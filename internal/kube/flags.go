package kube

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// HasFlag returns whether a container of the pod gets a command-line flag, such as "--pool".
func HasFlag(pod corev1.PodSpec, flag string) bool {
	for _, container := range pod.Containers {
		for _, argument := range slices.Concat(container.Command, container.Args) {
			if name, _, _ := strings.Cut(argument, "="); name == flag {
				return true
			}
		}
	}
	return false
}
