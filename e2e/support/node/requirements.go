package node

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

const cniPlugins = "/usr/lib/cni"

// programs lists the required programs with their Debian packages.
var programs = [][2]string{
	{"ip", "iproute2"},
	{"nsenter", "util-linux"},
	{"mount", "mount"},
	{"runc", "runc"},
	{"iptables", "iptables"},
	{"iptables-save", "iptables"},
	{"iptables-restore", "iptables"},
	{"conntrack", "conntrack"},
	{"ethtool", "ethtool"},
	{"losetup", "mount"},
	{"modprobe", "kmod"},
}

// Missing returns what the machine lacks for a node. e2e/support/assets/debian.sh installs the packages.
func Missing() []string {
	if os.Geteuid() != 0 {
		return []string{"root permissions, for network namespaces, mounts and cgroups"}
	}
	var all []string
	for _, program := range programs {
		if !hasProgram(program[0]) {
			all = append(all, "program "+program[0]+": install package "+program[1])
		}
	}
	for _, plugin := range []string{"bridge", "host-local"} {
		if _, err := os.Stat(filepath.Join(cniPlugins, plugin)); err != nil {
			all = append(all, "CNI plugin "+plugin+" in "+cniPlugins+": install package containernetworking-plugins")
		}
	}
	all = append(all, missingCgroups()...)
	if !hasFeature("overlay", "/proc/filesystems", "\toverlay\n") {
		all = append(all, "overlayfs in the kernel")
	}
	if !hasFeature("br_netfilter", "/proc/sys/net/bridge/bridge-nf-call-iptables", "") {
		all = append(all, "br_netfilter in the kernel, so that iptables filters bridged packets")
	}
	return append(all, missingNetwork()...)
}

// missingCgroups supports cgroups of version 1 and 2.
func missingCgroups() []string {
	controllers, err := os.ReadFile(filepath.Join(cgroupRoot, "cgroup.controllers"))
	var all []string
	for _, name := range []string{"cpu", "cpuset", "memory", "pids"} {
		if err == nil && slices.Contains(strings.Fields(string(controllers)), name) {
			continue
		}
		if _, stat := os.Stat(filepath.Join(cgroupRoot, name, "cgroup.procs")); stat == nil {
			continue
		}
		all = append(all, "cgroup controller "+name+" in "+cgroupRoot)
	}
	if len(all) > 0 {
		return all
	}
	parent := filepath.Join(cgroupRoot, "memory")
	if err == nil {
		parent = cgroupRoot
	}
	// The name is unique, because other processes can run the same check.
	probe, err := os.MkdirTemp(parent, "clusterset-probe-")
	if err != nil {
		return []string{"permission to create cgroups: " + err.Error()}
	}
	_ = os.Remove(probe)
	return nil
}

// missingNetwork tries the iptables rules of kube-proxy in a temporary network namespace.
func missingNetwork() []string {
	if !hasProgram("iptables") {
		return nil
	}
	result := make(chan []string, 1)
	go func() {
		runtime.LockOSThread()
		if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
			result <- []string{"permission to create network namespaces: " + err.Error()}
			return
		}
		var all []string
		for _, rule := range []string{
			"POSTROUTING -m comment --comment probe -j MASQUERADE",
			"PREROUTING -p tcp -m statistic --mode random --probability 0.5 -j DNAT --to-destination 192.0.2.1:1",
			"PREROUTING -m mark --mark 0x4000/0x4000 -j RETURN",
		} {
			out, err := exec.Command("iptables",
				append([]string{"-w", "-t", "nat", "-A"}, strings.Fields(rule)...)...).CombinedOutput()
			if err != nil {
				all = append(all, "iptables support for the rule "+rule+": "+string(bytes.TrimSpace(out)))
			}
		}
		result <- all
	}()
	return <-result
}

func hasProgram(name string) bool {
	if _, err := exec.LookPath(name); err == nil {
		return true
	}
	_, err := os.Stat(filepath.Join("/usr/sbin", name))
	return err == nil
}

// hasFeature reports whether a file of the kernel contains the text, if necessary after loading the module.
func hasFeature(module, file, with string) bool {
	has := func() bool {
		text, err := os.ReadFile(file)
		return err == nil && bytes.Contains(text, []byte(with))
	}
	return has() || exec.Command("modprobe", module).Run() == nil && has()
}
