package advertise

import (
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/rook/cephflag"
)

// differsOnlyInAddress returns whether two pod templates of a daemon are equal apart from what admission adds: the
// address flags, the variable that they need, and the init container of an MDS or mgr.
func differsOnlyInAddress(kind rook.Type, written, stored *corev1.PodTemplateSpec) bool {
	// If both have the init container, a difference in it is a change that the client wants, such as another image.
	keepsInitContainer := hasAddressInitContainer(&written.Spec) && hasAddressInitContainer(&stored.Spec)
	return equality.Semantic.DeepEqual(withoutAddress(kind, written, keepsInitContainer),
		withoutAddress(kind, stored, keepsInitContainer))
}

func hasAddressInitContainer(pod *corev1.PodSpec) bool {
	return slices.ContainsFunc(pod.InitContainers, isAddressInitContainer)
}

func isAddressInitContainer(c corev1.Container) bool { return c.Name == addressContainerName }

func isPodIPEnv(e corev1.EnvVar) bool { return e.Name == rook.PodIPEnv }

// withoutAddress returns a copy of the template without what admission adds.
func withoutAddress(kind rook.Type, template *corev1.PodTemplateSpec, keepsInitContainer bool) *corev1.PodTemplateSpec {
	template = template.DeepCopy()
	pod := &template.Spec
	for _, c := range containersWithAddressFlags(kind, pod) {
		c.Args = withoutAddressFlags(c.Args)
		c.Env = slices.DeleteFunc(c.Env, isPodIPEnv)
	}
	if own, exists := findContainer(pod, initContainers, addressContainerName); exists {
		own.Args = nil
	}
	if !keepsInitContainer {
		pod.InitContainers = slices.DeleteFunc(pod.InitContainers, isAddressInitContainer)
	}
	return template
}

// withoutAddressFlags returns the args without the flags that admission adds.
func withoutAddressFlags(args []string) []string {
	args = cephflag.Without(args, cephflag.Setting{Name: rook.PublicAddrFlag})
	args = cephflag.Without(args, cephflag.Setting{Name: rook.PublicBindAddrFlag, Value: rook.PodIPValue})
	return cephflag.Without(args, cephflag.Setting{Name: rook.ClusterAddrFlag, Value: rook.PodIPValue})
}

// containersWithAddressFlags returns the containers of Rook that have address flags.
func containersWithAddressFlags(kind rook.Type, pod *corev1.PodSpec) []containerRef {
	var all []containerRef
	if own, exists := findContainer(pod, containers, string(kind)); exists {
		all = append(all, own)
	}
	if mkfs, exists := findContainer(pod, initContainers, rook.InitMonFSContainer); exists {
		all = append(all, mkfs)
	}
	return all
}

// restoreTemplate returns the changes that make a written pod equal to the stored one, given that they differ only in
// the address. It copies the stored values instead of planning them again, because even another order of the flags
// would restart the daemon.
func restoreTemplate(kind rook.Type, written, stored *corev1.PodSpec) admit.Changes {
	var changes admit.Changes
	for _, c := range containersWithAddressFlags(kind, written) {
		before, _ := findContainer(stored, c.list, c.Name)
		changes = append(changes, c.setArgs(before.Args)...)
		changes = append(changes, restoreItem(c.path()+"/env", c.Env, before.Env, isPodIPEnv)...)
	}
	own, isWritten := findContainer(written, initContainers, addressContainerName)
	before, isStored := findContainer(stored, initContainers, addressContainerName)
	if isWritten && isStored {
		return append(changes, own.setArgs(before.Args)...)
	}
	// This comes last, because it changes the indexes of other init containers.
	return append(changes, restoreItem(initContainers, written.InitContainers, stored.InitContainers, isAddressInitContainer)...)
}

// restoreItem returns the change that adds an item to the written list or removes it, so that the list has it where the
// stored one does.
func restoreItem[T any](path string, written, stored []T, isItem func(T) bool) admit.Changes {
	at, storedAt := slices.IndexFunc(written, isItem), slices.IndexFunc(stored, isItem)
	switch {
	case at >= 0 && storedAt < 0:
		return admit.Changes{{Op: "remove", Path: path + "/" + strconv.Itoa(at)}}
	case at < 0 && storedAt >= len(written):
		return admit.Changes{appendTo(path, len(written), stored[storedAt])}
	case at < 0 && storedAt >= 0:
		return admit.Changes{{Op: "add", Path: path + "/" + strconv.Itoa(storedAt), Value: stored[storedAt]}}
	}
	return nil
}
