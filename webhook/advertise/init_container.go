package advertise

import (
	"net/netip"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/rook/cephflag"
)

const (
	// ownAddressContainer is the init container that adds the global IP of an MDS to its pod.
	ownAddressContainer = "rook-clusterset-address"
	// AddAddressCommand is the command that it runs.
	AddAddressCommand = "add-address"
)

// ownAddressOf returns the init container that adds an address to the pod. It needs one capability, and root to have
// it.
func (in Input) ownAddressOf() corev1.Container {
	if in.Stored != nil {
		if stored, ok := find(&in.Stored.Spec.Template.Spec, initContainers, ownAddressContainer); ok {
			// Another release of rook-clusterset must not restart the daemon.
			in.Image = stored.Image
		}
	}
	return corev1.Container{
		Name: ownAddressContainer, Image: in.Image, ImagePullPolicy: corev1.PullIfNotPresent,
		SecurityContext: &corev1.SecurityContext{
			RunAsUser: new(int64(0)), RunAsNonRoot: new(false), AllowPrivilegeEscalation: new(false),
			ReadOnlyRootFilesystem: new(true),
			Capabilities: &corev1.Capabilities{
				Drop: []corev1.Capability{"ALL"}, Add: []corev1.Capability{"NET_ADMIN"},
			},
		},
	}
}

// planOwnAddress makes a daemon advertise an address that it also binds, so that the pod needs it. Without an address,
// it restores what Rook writes.
func planOwnAddress(
	pod *corev1.PodSpec, daemon found, ip netip.Addr, ownAddress corev1.Container,
) (admit.Changes, bool) {
	value := rook.PodIPValue
	if ip.IsValid() {
		value = ip.String()
	}
	changes, ok := planContainer(nil, daemon, cephflag.Setting{Name: rook.PublicAddrFlag, Value: value})
	if !ok {
		return nil, false
	}
	// With other resources than those of the daemon, the pod could get another QoS class or request.
	ownAddress.Args = []string{AddAddressCommand, value}
	ownAddress.Resources = daemon.Resources
	existing, exists := find(pod, initContainers, ownAddressContainer)
	switch {
	case !ip.IsValid() && exists:
		changes = append(changes, admit.Operation{Op: "remove", Path: existing.path()})
	case ip.IsValid() && !exists:
		changes = append(changes, appendTo(initContainers, len(pod.InitContainers), ownAddress))
	case ip.IsValid():
		changes = append(changes, existing.setArgs(ownAddress.Args)...)
	}
	return changes, true
}
