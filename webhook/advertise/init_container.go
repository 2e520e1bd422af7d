package advertise

import (
	"net/netip"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/rook/cephflag"
)

const (
	// addressContainerName is the init container that adds the global IP of an MDS to its pod.
	addressContainerName = "rook-clusterset-address"
	// AddAddressCommand is the command that it runs.
	AddAddressCommand = "add-address"
)

// addressInitContainer returns the init container that adds an address to the pod. It needs one capability, and root to have
// it.
func (in Input) addressInitContainer() corev1.Container {
	if in.Stored != nil {
		if stored, ok := findContainer(&in.Stored.Spec.Template.Spec, initContainers, addressContainerName); ok {
			// Another release of rook-clusterset must not restart the daemon.
			in.Image = stored.Image
		}
	}
	return corev1.Container{
		Name: addressContainerName, Image: in.Image, ImagePullPolicy: corev1.PullIfNotPresent,
		SecurityContext: &corev1.SecurityContext{
			RunAsUser: new(int64(0)), RunAsNonRoot: new(false), AllowPrivilegeEscalation: new(false),
			ReadOnlyRootFilesystem: new(true),
			Capabilities: &corev1.Capabilities{
				Drop: []corev1.Capability{"ALL"}, Add: []corev1.Capability{"NET_ADMIN"},
			},
		},
	}
}

// rewriteMDSOrMgr makes a daemon advertise an address that it also binds, so that the pod needs it. Without an address,
// it restores what Rook writes.
func rewriteMDSOrMgr(
	pod *corev1.PodSpec, daemon containerRef, ip netip.Addr, initContainer corev1.Container,
) (admit.Changes, bool) {
	value := rook.PodIPValue
	if ip.IsValid() {
		value = ip.String()
	}
	changes, ok := setFlags(nil, daemon, cephflag.Setting{Name: rook.PublicAddrFlag, Value: value})
	if !ok {
		return nil, false
	}
	// With other resources than those of the daemon, the pod could get another QoS class or request.
	initContainer.Args = []string{AddAddressCommand, value}
	initContainer.Resources = daemon.Resources
	existing, exists := findContainer(pod, initContainers, addressContainerName)
	switch {
	case !ip.IsValid() && exists:
		changes = append(changes, admit.Operation{Op: "remove", Path: existing.path()})
	case ip.IsValid() && !exists:
		changes = append(changes, appendTo(initContainers, len(pod.InitContainers), initContainer))
	case ip.IsValid():
		changes = append(changes, existing.setArgs(initContainer.Args)...)
	}
	return changes, true
}
