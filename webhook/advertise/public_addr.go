package advertise

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/rook/cephflag"
)

// rewritePublicAddr returns the JSON patch that sets --public-addr and the related flags, so that the daemon advertises
// ip. If ip is invalid, an OSD, MDS or mgr returns to its pod IP. initContainer is only used for an MDS or mgr.
//
// The reason is Rewritten if there is a patch. Otherwise it is AlreadyRight, AddressFamilyMismatch or Malformed.
func rewritePublicAddr(
	daemon rook.Daemon, d *appsv1.Deployment, ip netip.Addr, initContainer corev1.Container,
) (admit.Changes, reason.Code) {
	ip = ip.Unmap()
	pod := &d.Spec.Template.Spec
	container, ok := findContainer(pod, containers, string(daemon.Type))
	if !ok || hasAddressFlags(container.Command) {
		return nil, reason.Malformed
	}
	if ip.IsValid() && !canBind(container.Args, ip) {
		return nil, reason.AddressFamilyMismatch
	}
	var changes admit.Changes
	switch daemon.Type {
	case rook.Mon:
		changes, ok = rewriteMon(pod, container, ip.String())
	case rook.OSD:
		changes, ok = rewriteOSD(container, ip)
	case rook.MDS, rook.Mgr:
		changes, ok = rewriteMDSOrMgr(pod, container, ip, initContainer)
	}
	switch {
	case !ok:
		return nil, reason.Malformed
	case len(changes) == 0:
		return nil, reason.AlreadyRight
	}
	return changes, reason.Rewritten
}

// rewriteMon sets --public-addr in two containers: init-mon-fs, which writes the address into the mon's store, and the
// mon itself. If only one of them had it, the mon would keep its ClusterIP or never join the quorum. It returns false
// if the pod isn't in the form that Rook writes.
func rewriteMon(pod *corev1.PodSpec, mon containerRef, ip string) (admit.Changes, bool) {
	initMonFS, ok := findContainer(pod, initContainers, rook.InitMonFSContainer)
	if !ok || hasAddressFlags(initMonFS.Command) {
		return nil, false
	}
	// Every Rook release that we know sets the flag in both containers.
	for _, args := range [][]string{initMonFS.Args, mon.Args} {
		if _, ok := cephflag.Value(args, rook.PublicAddrFlag); !ok {
			return nil, false
		}
	}
	changes, ok := setFlags(nil, initMonFS, cephflag.Setting{Name: rook.PublicAddrFlag, Value: ip})
	if !ok {
		return nil, false
	}
	return setFlags(changes, mon,
		cephflag.Setting{Name: rook.PublicAddrFlag, Value: ip},
		// Keep Rook's value if there is one, because it can include a port, and brackets around an IPv6 address.
		cephflag.Setting{Name: rook.PublicBindAddrFlag, Value: rook.PodIPValue, Keep: true})
}

// rewriteOSD makes an OSD advertise ip while it still binds its pod IP. If ip is invalid, it removes the flags again.
// It returns false if the container isn't in the form that Rook writes.
func rewriteOSD(osd containerRef, ip netip.Addr) (admit.Changes, bool) {
	if len(osd.Args) == 0 {
		return nil, false
	}
	if !ip.IsValid() {
		return osd.setArgs(withoutAddressFlags(osd.Args)), true
	}
	return setFlags(nil, osd,
		cephflag.Setting{Name: rook.PublicAddrFlag, Value: ip.String()},
		cephflag.Setting{Name: rook.PublicBindAddrFlag, Value: rook.PodIPValue},
		// Without this flag, the OSD would also try to bind the global IP for replication. Keep a value that the user
		// has set, because the OSDs may have a separate cluster network.
		cephflag.Setting{Name: rook.ClusterAddrFlag, Value: rook.PodIPValue, Keep: true})
}

// setFlags appends the operations that set the flags in the container's args to changes. If the args refer to the
// variable with the pod IP and the container doesn't define it, setFlags adds it. It returns false if a flag can't be
// set because the args are malformed.
func setFlags(changes admit.Changes, c containerRef, settings ...cephflag.Setting) (admit.Changes, bool) {
	args := c.Args
	for _, s := range settings {
		var ok bool
		if args, ok = cephflag.Set(args, s); !ok {
			return nil, false
		}
	}
	needsPodIP := slices.ContainsFunc(args, func(arg string) bool { return strings.Contains(arg, rook.PodIPValue) })
	changes = append(changes, c.setArgs(args)...)
	if needsPodIP && !slices.ContainsFunc(c.Env, isPodIPEnv) {
		changes = append(changes, appendTo(c.path()+"/env", len(c.Env), podIPEnvVar()))
	}
	return changes, true
}

// canBind reports whether the daemon's flags let it bind an address of ip's family. Without such a flag, the Ceph
// configuration decides. We can't read that, so we assume that the daemon can.
func canBind(args []string, ip netip.Addr) bool {
	name := rook.BindIPv4Flag
	if ip.Is6() {
		name = rook.BindIPv6Flag
	}
	text, _ := cephflag.Value(args, name)
	isEnabled, err := strconv.ParseBool(text)
	return err != nil || isEnabled
}

// hasAddressFlags reports whether a container's command, rather than its args, mentions an address flag. The command
// may be a shell script, so we can't safely change the flag there.
func hasAddressFlags(command []string) bool {
	return slices.ContainsFunc(command, func(arg string) bool {
		arg = strings.ReplaceAll(arg, "_", "-")
		return strings.Contains(arg, rook.PublicAddrFlag) || strings.Contains(arg, rook.PublicBindAddrFlag) ||
			strings.Contains(arg, rook.ClusterAddrFlag)
	})
}
