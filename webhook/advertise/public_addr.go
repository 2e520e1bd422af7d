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

// rewritePublicAddr returns the changes that make an identified daemon advertise the address. initContainer is the init container that
// adds the address to the pod of an MDS or mgr. Without an address, these and an OSD get their pod IP again.
func rewritePublicAddr(
	daemon rook.Daemon, d *appsv1.Deployment, ip netip.Addr, initContainer corev1.Container,
) (admit.Changes, reason.Code) {
	ip = ip.Unmap()
	pod := &d.Spec.Template.Spec
	own, ok := findContainer(pod, containers, string(daemon.Type))
	if !ok || hasAddressFlags(own.Command) {
		return nil, reason.Malformed
	}
	if ip.IsValid() && !canBind(own.Args, ip) {
		return nil, reason.AddressFamilyMismatch
	}
	var changes admit.Changes
	switch daemon.Type {
	case rook.Mon:
		changes, ok = rewriteMon(pod, own, ip.String())
	case rook.OSD:
		changes, ok = rewriteOSD(own, ip)
	case rook.MDS, rook.Mgr:
		changes, ok = rewriteMDSOrMgr(pod, own, ip, initContainer)
	}
	switch {
	case !ok:
		return nil, reason.Malformed
	case len(changes) == 0:
		return nil, reason.AlreadyRight
	}
	return changes, reason.Rewritten
}

// rewriteMon sets the address in both containers: one writes it into the store of the mon, the other serves. If only one
// had it, the mon would keep its ClusterIP or never get a rank.
func rewriteMon(pod *corev1.PodSpec, mon containerRef, ip string) (admit.Changes, bool) {
	mkfs, ok := findContainer(pod, initContainers, rook.InitMonFSContainer)
	if !ok || hasAddressFlags(mkfs.Command) {
		return nil, false
	}
	// Without an address, this is not a Deployment of a known Rook release.
	for _, args := range [][]string{mkfs.Args, mon.Args} {
		if _, ok := cephflag.Value(args, rook.PublicAddrFlag); !ok {
			return nil, false
		}
	}
	changes, ok := setFlags(nil, mkfs, cephflag.Setting{Name: rook.PublicAddrFlag, Value: ip})
	if !ok {
		return nil, false
	}
	return setFlags(changes, mon,
		cephflag.Setting{Name: rook.PublicAddrFlag, Value: ip},
		// Rook's own value can have a port, and brackets around an IPv6 address.
		cephflag.Setting{Name: rook.PublicBindAddrFlag, Value: rook.PodIPValue, Keep: true})
}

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
		// Without this flag an OSD would also bind the global IP on the cluster network. Keep a value of the user,
		// whose OSDs can have a separate cluster network.
		cephflag.Setting{Name: rook.ClusterAddrFlag, Value: rook.PodIPValue, Keep: true})
}

// setFlags adds the change of the container to the changes, if there is one.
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

// canBind returns whether the daemon can bind an address of this IP family. Without the flags, the Ceph configuration
// decides, which is not known here.
func canBind(args []string, ip netip.Addr) bool {
	name := rook.BindIPv4Flag
	if ip.Is6() {
		name = rook.BindIPv6Flag
	}
	text, _ := cephflag.Value(args, name)
	on, err := strconv.ParseBool(text)
	return err != nil || on
}

// hasAddressFlags returns whether a command contains an address flag. It may be a shell script, so the flag cannot be
// changed there.
func hasAddressFlags(command []string) bool {
	return slices.ContainsFunc(command, func(arg string) bool {
		arg = strings.ReplaceAll(arg, "_", "-")
		return strings.Contains(arg, rook.PublicAddrFlag) || strings.Contains(arg, rook.PublicBindAddrFlag) ||
			strings.Contains(arg, rook.ClusterAddrFlag)
	})
}
