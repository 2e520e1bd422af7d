package scenarios_test

import (
	"flag"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/semaphore"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

// inNetworkNamespace is set in the process that TestWithNetwork starts.
var inNetworkNamespace = flag.Bool("in-network-namespace", false,
	"the process has a new network namespace, in which the leader can connect to the mons")

// withNetwork is the stage of the scenarios in which the leader connects to the mons. They mostly wait.
var withNetwork = &stage{options: networkOptions, namespaces: 17, slots: semaphore.NewWeighted(networkSlots)}

const (
	networkSlots = 6
	// secretDelay is the time until a pod that mounts a Secret sees its change.
	secretDelay = 3 * time.Second
)

func networkOptions() world.Options {
	options := fallbackOptions()
	options.MCS.FreshAddresses = true
	options.Network = true
	return options
}

// TestWithNetwork runs the scenarios that need connections to ClusterIPs and global IPs. It starts itself again in a
// network namespace, in which all addresses are local.
func TestWithNetwork(t *testing.T) {
	if !*inNetworkNamespace {
		runInNetworkNamespace(t)
		return
	}
	require.NoError(t, process.MakeAllAddressesLocal())
	managerFlags = append(managerFlags, "--migrate-spread="+secretDelay.String())
	withNetwork.endWith(t)
	t.Run("there and back", monsMoveThereAndBack)
	t.Run("plan", planTriesAMove)
	t.Run("interruptions", movesSurviveInterruptions)
	t.Run("faults", movesSurviveFaults)
	t.Run("no container", podWithoutContainerHasNotMoved)
	t.Run("lost MonMove", monMoveIsLostAndRestored)
	t.Run("drift", driftHeals)
	t.Run("replacement", replacementOfMons)
	t.Run("OSDs", rookRestartsOSDs)
	t.Run("killed leader", marksSurviveTheLeader)
	t.Run("node", lastMonWaitsForANode)
	t.Run("cordon", migrationRespectsNodesAndPolicies)
	t.Run("drain", drainsWaitForAStoppedMon)
	t.Run("unreachable addresses", unreachableAddressesAreNotHandedOut)
	t.Run("released address", driftedMonIsReplaced)
}

func runInNetworkNamespace(t *testing.T) {
	// Nothing can be downloaded in the namespace. This stage has provided all programs.
	shared.enter(t, 1)
	program, err := shared.Plane.Program(t.Context())
	require.NoError(t, err)
	_, subtests, _ := strings.Cut(flag.Lookup("test.run").Value.String(), "/")
	args := []string{
		"-in-network-namespace", "-test.run=^" + t.Name() + "$/" + subtests,
		"-test.skip=" + flag.Lookup("test.skip").Value.String(),
	}
	for _, name := range []string{"test.v", "submariner-0.19"} {
		// The value test2json would mix the markers of both processes.
		if flag.Lookup(name).Value.String() != "false" {
			args = append(args, "-"+name)
		}
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], args...)
	cmd.Env = append(os.Environ(), "ROOK_CLUSTERSET_PROGRAM="+program)
	cmd.Stdout = t.Output()
	cmd.Stderr = cmd.Stdout
	process.InNetworkNamespace(cmd)
	require.NoError(t, cmd.Run(), "run the scenarios in a network namespace, which needs root or user namespaces")
}
