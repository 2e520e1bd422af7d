package advertise

import (
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/conversion"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"

	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/rook/cephflag"
)

// templateEquality is the equality of Kubernetes, extended to quantities that have not been parsed.
var templateEquality = func() conversion.Equalities {
	equalities := equality.Semantic.Copy()
	utilruntime.Must(equalities.AddFunc(isSameQuantity))
	return equalities
}()

// differsOnlyInAddress reports whether two pod templates of a daemon are equal apart from what the webhook adds: the
// address flags, the variable with the pod IP, and the init container of an MDS or mgr.
func differsOnlyInAddress(kind rook.Type, written, stored *corev1.PodTemplateSpec) bool {
	// If both have our init container, compare it too. A difference, such as a new image, is then the client's intent.
	keepsInitContainer := hasAddressInitContainer(&written.Spec) && hasAddressInitContainer(&stored.Spec)
	return templateEquality.DeepEqual(withoutAddress(kind, written, keepsInitContainer),
		withoutAddress(kind, stored, keepsInitContainer))
}

func hasAddressInitContainer(pod *corev1.PodSpec) bool {
	return slices.ContainsFunc(pod.InitContainers, isAddressInitContainer)
}

func isAddressInitContainer(c corev1.Container) bool { return c.Name == addressContainerName }

func isPodIPEnv(e corev1.EnvVar) bool { return e.Name == rook.PodIPEnv }

// withoutAddress returns a copy of the template without what the webhook adds. With keepsInitContainer, our init
// container stays and only loses its args.
func withoutAddress(kind rook.Type, template *corev1.PodTemplateSpec, keepsInitContainer bool) *corev1.PodTemplateSpec {
	template = template.DeepCopy()
	pod := &template.Spec
	for _, c := range containersWithAddressFlags(kind, pod) {
		c.Args = withoutAddressFlags(c.Args)
		c.Env = slices.DeleteFunc(c.Env, isPodIPEnv)
	}
	if container, exists := findContainer(pod, initContainers, addressContainerName); exists {
		container.Args = nil
	}
	if !keepsInitContainer {
		pod.InitContainers = slices.DeleteFunc(pod.InitContainers, isAddressInitContainer)
	}
	return template
}

// withoutAddressFlags returns the args without the flags that the webhook sets. --public-bind-addr and --cluster-addr
// are only removed if they refer to the pod IP, because any other value isn't ours.
func withoutAddressFlags(args []string) []string {
	args = cephflag.Without(args, cephflag.Setting{Name: rook.PublicAddrFlag})
	args = cephflag.Without(args, cephflag.Setting{Name: rook.PublicBindAddrFlag, Value: rook.PodIPValue})
	return cephflag.Without(args, cephflag.Setting{Name: rook.ClusterAddrFlag, Value: rook.PodIPValue})
}

// containersWithAddressFlags returns the daemon's own container and, in a mon's pod, init-mon-fs.
func containersWithAddressFlags(kind rook.Type, pod *corev1.PodSpec) []containerRef {
	var all []containerRef
	if container, exists := findContainer(pod, containers, string(kind)); exists {
		all = append(all, container)
	}
	if initMonFS, exists := findContainer(pod, initContainers, rook.InitMonFSContainer); exists {
		all = append(all, initMonFS)
	}
	return all
}

// restoreTemplate returns the patch that makes the written pod equal to the stored one. The two must only differ in the
// address. It copies the stored values instead of computing them again, because even a different order of the flags
// would restart the daemon.
func restoreTemplate(kind rook.Type, written, stored *corev1.PodSpec) admit.Changes {
	var changes admit.Changes
	for _, c := range containersWithAddressFlags(kind, written) {
		before, _ := findContainer(stored, c.list, c.Name)
		changes = append(changes, c.setArgs(before.Args)...)
		changes = append(changes, restoreItem(c.path()+"/env", c.Env, before.Env, isPodIPEnv)...)
	}
	container, isWritten := findContainer(written, initContainers, addressContainerName)
	before, isStored := findContainer(stored, initContainers, addressContainerName)
	if isWritten && isStored {
		return append(changes, container.setArgs(before.Args)...)
	}
	// This comes last, because it changes the indexes of other init containers.
	restored := restoreItem(initContainers, written.InitContainers, stored.InitContainers, isAddressInitContainer)
	return append(changes, restored...)
}

// restoreItem returns the operation that adds an item to the written list or removes it, so that the written list has
// the item exactly if the stored list does, and at the same index. If both have the item, it returns nil.
func restoreItem[T any](path string, written, stored []T, isItem func(T) bool) admit.Changes {
	writtenAt := slices.IndexFunc(written, isItem)
	storedAt := slices.IndexFunc(stored, isItem)
	switch {
	case writtenAt >= 0 && storedAt < 0:
		return admit.Changes{{Op: "remove", Path: path + "/" + strconv.Itoa(writtenAt)}}
	case writtenAt < 0 && storedAt >= len(written):
		return admit.Changes{appendTo(path, len(written), stored[storedAt])}
	case writtenAt < 0 && storedAt >= 0:
		return admit.Changes{{Op: "add", Path: path + "/" + strconv.Itoa(storedAt), Value: stored[storedAt]}}
	}
	return nil
}
