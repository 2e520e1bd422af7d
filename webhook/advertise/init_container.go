package advertise

import (
	"net/netip"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/rook/cephflag"
)

const (
	// addressContainerName is the name of the init container that adds the global IP to the pod of an MDS or mgr.
	addressContainerName = "rook-clusterset-address"
	// AddAddressCommand is the subcommand that this init container runs. Package addaddress implements it.
	AddAddressCommand = "add-address"
)

// addressInitContainer returns the init container that adds an address to the pod, without its args and resources. It
// only needs the NET_ADMIN capability, but has to run as root to get it.
func (in Input) addressInitContainer() corev1.Container {
	if in.Stored != nil {
		if stored, ok := findContainer(&in.Stored.Spec.Template.Spec, initContainers, addressContainerName); ok {
			// Keep the stored image, so that upgrading rook-clusterset doesn't restart the daemon.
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

// rewriteMDSOrMgr sets --public-addr of an MDS or mgr. These daemons bind the address that they advertise, so it also
// adds the init container that puts ip on the pod's loopback interface. If ip is invalid, it restores Rook's value of
// the flag and removes the init container. It returns false if the flag can't be set.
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
	// Copy the daemon's resources, because different ones could change the pod's QoS class or its total requests.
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
