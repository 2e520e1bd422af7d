package rook

import (
	"slices"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
)

// Changes make a Deployment advertise an address. They only change the args and env of the named containers, or add or remove one, so
// fields of a newer API version are kept.
type Changes []containerChange

// Operation is a step of a JSON patch (RFC 6902).
type Operation struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	Value any    `json:"value,omitempty"`
}

type containerChange struct {
	position
	oldArgs, newArgs []string
	addPodIP         bool
	// firstEnv is true if the container has no environment variables yet.
	firstEnv bool
	// added is a new container at this position, or nil. removed is true if the container is removed.
	added   *corev1.Container
	removed bool
}

type position struct {
	list  containerList
	index int
}

// containerList is the name of a field with containers of a pod.
type containerList string

const (
	initContainers containerList = "initContainers"
	containers     containerList = "containers"
)

func (l containerList) of(pod *corev1.PodSpec) []corev1.Container {
	if l == initContainers {
		return pod.InitContainers
	}
	return pod.Containers
}

// Apply changes the Deployment for which the changes were planned, or a copy of it.
func (c Changes) Apply(d *appsv1.Deployment) {
	for _, change := range c {
		pod := &d.Spec.Template.Spec
		switch {
		case change.added != nil:
			pod.InitContainers = append(slices.Clip(pod.InitContainers), *change.added.DeepCopy())
			continue
		case change.removed:
			pod.InitContainers = slices.Delete(slices.Clone(pod.InitContainers), change.index, change.index+1)
			continue
		}
		container := &change.list.of(pod)[change.index]
		container.Args = slices.Clone(change.newArgs)
		if change.addPodIP {
			container.Env = append(slices.Clip(container.Env), podIPEnvVar())
		}
	}
}

// Operations returns the changes as a JSON patch, which only contains the arguments that differ.
func (c Changes) Operations() []Operation {
	var operations []Operation
	for _, change := range c {
		operations = change.appendTo(operations)
	}
	return operations
}

func (c containerChange) appendTo(operations []Operation) []Operation {
	add := func(op, path string, value any) {
		operations = append(operations, Operation{Op: op, Path: path, Value: value})
	}
	list := "/spec/template/spec/" + string(c.list)
	container := list + "/" + strconv.Itoa(c.index)
	switch {
	case c.added != nil && c.index == 0:
		add("add", list, []corev1.Container{*c.added})
	case c.added != nil:
		add("add", container, c.added)
	case c.removed:
		add("remove", container, nil)
	}
	args := container + "/args/"
	both := min(len(c.oldArgs), len(c.newArgs))
	for i := range both {
		if c.oldArgs[i] != c.newArgs[i] {
			add("replace", args+strconv.Itoa(i), c.newArgs[i])
		}
	}
	// Remove the last one first, so that the indexes of the others stay valid.
	for i := len(c.oldArgs) - 1; i >= both; i-- {
		add("remove", args+strconv.Itoa(i), nil)
	}
	for _, arg := range c.newArgs[both:] {
		add("add", args+"-", arg)
	}
	switch {
	case c.addPodIP && c.firstEnv:
		add("add", container+"/env", []corev1.EnvVar{podIPEnvVar()})
	case c.addPodIP:
		add("add", container+"/env/-", podIPEnvVar())
	}
	return operations
}

func podIPEnvVar() corev1.EnvVar {
	return corev1.EnvVar{Name: podIPEnv, ValueFrom: &corev1.EnvVarSource{
		FieldRef: &corev1.ObjectFieldSelector{APIVersion: "v1", FieldPath: "status.podIP"},
	}}
}
