package advertise

import (
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// The JSON pointers to the two lists of containers in a Deployment.
const (
	initContainers = "/spec/template/spec/initContainers"
	containers     = "/spec/template/spec/containers"
)

// containerRef points to a container of a pod, and knows where that container is in the Deployment's JSON.
type containerRef struct {
	*corev1.Container
	list  string
	index int
}

// findContainer returns the container with this name. list is either containers or initContainers.
func findContainer(pod *corev1.PodSpec, list, name string) (containerRef, bool) {
	all := pod.Containers
	if list == initContainers {
		all = pod.InitContainers
	}
	i := slices.IndexFunc(all, func(c corev1.Container) bool { return c.Name == name })
	if i < 0 {
		return containerRef{}, false
	}
	return containerRef{&all[i], list, i}, true
}

func (c containerRef) path() string { return c.list + "/" + strconv.Itoa(c.index) }

// setArgs returns the operations that turn the container's args into the given ones. It leaves equal arguments alone.
func (c containerRef) setArgs(args []string) (changes admit.Changes) {
	path := c.path() + "/args/"
	common := min(len(c.Args), len(args))
	for i := range common {
		if c.Args[i] != args[i] {
			changes = append(changes, admit.Operation{Op: "replace", Path: path + strconv.Itoa(i), Value: args[i]})
		}
	}
	// Remove the last one first, so that the indexes of the others stay valid.
	for i := len(c.Args) - 1; i >= common; i-- {
		changes = append(changes, admit.Operation{Op: "remove", Path: path + strconv.Itoa(i)})
	}
	for i := common; i < len(args); i++ {
		changes = append(changes, appendTo(c.path()+"/args", i, args[i]))
	}
	return changes
}

// appendTo returns the operation that appends an item to the list at path, which currently has length items. An empty
// list is omitted from the JSON, so the operation then has to create the list.
func appendTo(path string, length int, item any) admit.Operation {
	if length == 0 {
		return admit.Operation{Op: "add", Path: path, Value: []any{item}}
	}
	return admit.Operation{Op: "add", Path: path + "/-", Value: item}
}

// podIPEnvVar returns the environment variable that rook.PodIPValue refers to.
func podIPEnvVar() corev1.EnvVar {
	return corev1.EnvVar{Name: rook.PodIPEnv, ValueFrom: &corev1.EnvVarSource{
		FieldRef: &corev1.ObjectFieldSelector{APIVersion: "v1", FieldPath: "status.podIP"},
	}}
}
