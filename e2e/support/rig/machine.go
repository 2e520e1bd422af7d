package rig

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Machine lists loop devices, network namespaces, links, iptables rules and mounts, one per line. A run must not change
// them.
type Machine []string

// ReadMachine returns the current state of the machine.
func ReadMachine(t *testing.T) Machine {
	t.Helper()
	var m Machine
	add := func(what, text string) {
		for line := range strings.Lines(text) {
			m = append(m, what+": "+strings.TrimSpace(line))
		}
	}
	for what, command := range map[string]string{
		"loop device": "losetup --all --noheadings", "network namespace": "ip netns list",
		"link":          "ip -o link show type veth",
		"iptables rule": "iptables -S", "iptables nat rule": "iptables -t nat -S",
		"iptables raw rule": "iptables -t raw -S",
	} {
		program := strings.Fields(command)
		out, err := exec.CommandContext(t.Context(), program[0], program[1:]...).Output()
		require.NoError(t, err, command)
		add(what, string(out))
	}
	mounts := Need(os.ReadFile("/proc/self/mounts"))(t)
	add("mount", string(mounts))
	// The program ip mounts its directory with the first network namespace of a machine, and never unmounts it.
	return slices.DeleteFunc(m, func(line string) bool { return strings.Contains(line, " /run/netns ") })
}

// Without returns the lines that are new since before.
func (m Machine) Without(before Machine) []string {
	return slices.DeleteFunc(slices.Clone(m), func(line string) bool { return slices.Contains(before, line) })
}

// withoutOtherRuns returns the lines that do not belong to a run with another name, such as one that keeps its
// clusters.
func (m Machine) withoutOtherRuns(own Paths) Machine {
	return slices.DeleteFunc(slices.Clone(m), func(line string) bool {
		return strings.Contains(line, runPrefix) && !strings.Contains(line, filepath.Base(own.root))
	})
}
