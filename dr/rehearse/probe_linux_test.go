package rehearse_test

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// These tests run the commands of the probe and of the control in network namespaces of their own: a node that routes
// between the probe, the toolbox and a mon. Kubernetes and Ceph are the model, and a mon is a port that accepts.

const (
	nodeAddress    = "192.0.2.1"
	probeAddress   = "192.0.2.10"
	toolboxAddress = "192.0.2.11"
	monAddress     = "192.0.2.12"
	systemPath     = "PATH=/usr/sbin:/usr/bin:/sbin:/bin"
)

// host is a network namespace in which the port of a mon is open.
type host struct {
	*os.File

	port net.Listener
}

func newHost(t *testing.T) (h host) {
	t.Helper()
	done := make(chan error)
	go func() {
		// The thread ends with this goroutine, so nothing else runs in the namespace.
		runtime.LockOSThread()
		err := unix.Unshare(unix.CLONE_NEWNET)
		if err == nil {
			h.File, err = os.Open("/proc/thread-self/ns/net")
		}
		if err == nil {
			h.port, err = net.Listen("tcp4", ":3300")
		}
		done <- err
	}()
	err := <-done
	if errors.Is(err, unix.EPERM) {
		t.Skip("it needs root for network namespaces")
	}
	require.NoError(t, err)
	t.Cleanup(func() { _, _ = h.port.Close(), h.Close() })
	return h
}

func (h host) path() string { return fmt.Sprintf("/proc/%d/fd/%d", os.Getpid(), h.Fd()) }

func (h host) command(words ...string) *exec.Cmd {
	cmd := exec.Command("nsenter", append([]string{"--net=" + h.path()}, words...)...)
	cmd.Env, cmd.Dir = []string{systemPath}, "/"
	return cmd
}

func (h host) configure(t *testing.T, format string, args ...any) {
	t.Helper()
	out, err := h.command("sh", "-ec", fmt.Sprintf(format, args...)).CombinedOutput()
	require.NoError(t, err, string(out))
}

// addPod returns a host that can only reach the others through this one.
func (h host) addPod(t *testing.T, name, address string) host {
	t.Helper()
	pod := newHost(t)
	h.configure(t, `ip link add %[1]s type veth peer name eth0 netns %s
		ip address add %s/32 dev %[1]s; ip link set %[1]s up; ip route add %[4]s dev %[1]s`,
		name, pod.path(), nodeAddress, address)
	pod.configure(t, `ip address add %s/32 dev eth0; ip link set eth0 up
		ip route add default via %s dev eth0 onlink`, address, nodeAddress)
	return pod
}

// rulesFor translates the egress of a policy that allows none. It returns no rule if that doesn't cover the probe.
func rulesFor(t *testing.T, policy *networkingv1.NetworkPolicy, denial expr.Any) (rules [][]expr.Any) {
	t.Helper()
	require.Empty(t, policy.Spec.Egress)
	for _, direction := range policy.Spec.PolicyTypes {
		if direction == networkingv1.PolicyTypeEgress && policy.Spec.PodSelector.Size() == 0 {
			rules = append(rules, []expr.Any{
				&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseNetworkHeader, Offset: 12, Len: 4},
				&expr.Cmp{Register: 1, Op: expr.CmpOpEq, Data: net.ParseIP(probeAddress).To4()},
				denial,
			})
		}
	}
	return rules
}

// enforce only filters what the node forwards, so a pod always reaches its own node.
func (h host) enforce(rules [][]expr.Any) error {
	c, err := nftables.New(nftables.WithNetNSFd(int(h.Fd())))
	if err != nil {
		return err
	}
	table := c.AddTable(&nftables.Table{Family: nftables.TableFamilyIPv4, Name: "policies"})
	chain := c.AddChain(&nftables.Chain{
		Table: table, Name: "forward", Type: nftables.ChainTypeFilter, Hooknum: nftables.ChainHookForward,
		Priority: nftables.ChainPriorityFilter,
	})
	for _, rule := range rules {
		c.AddRule(&nftables.Rule{Table: table, Chain: chain, Exprs: rule})
	}
	return c.Flush()
}

// run does what the kubelet of the node n1 would do with the probe.
func (h host) run(t *testing.T, pod *corev1.Pod) corev1.PodStatus {
	t.Helper()
	result, err := os.Create(filepath.Join(t.TempDir(), "termination-log"))
	require.NoError(t, err)
	defer func() { _ = result.Close() }()
	require.NoError(t, result.Chmod(0o666))
	container := pod.Spec.Containers[0]
	user := fmt.Sprint("--reuid=", *pod.Spec.SecurityContext.RunAsUser)
	cmd := h.command(append([]string{"setpriv", user, "--no-new-privs"}, container.Command...)...)
	cmd.ExtraFiles = []*os.File{result}
	for _, variable := range container.Env {
		value := strings.Replace(variable.Value, corev1.TerminationMessagePathDefault, "/dev/fd/3", 1)
		if variable.ValueFrom != nil {
			value = map[string]string{"spec.nodeName": "n1"}[variable.ValueFrom.FieldRef.FieldPath]
		}
		cmd.Env = append(cmd.Env, variable.Name+"="+value)
	}
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, string(out))
	text, err := os.ReadFile(result.Name())
	require.NoError(t, err)
	t.Logf("the probe has written %s", text)
	return drtest.ProbeEndedWith(string(text))
}

func TestRealProbeTellsWhetherThePolicyIsEnforced(t *testing.T) {
	drop := &expr.Verdict{Kind: expr.VerdictDrop}
	const portUnreachable = 3
	reject := &expr.Reject{Type: unix.NFT_REJECT_ICMP_UNREACH, Code: portUnreachable}
	for name, c := range map[string]struct {
		// denial is nil if nothing enforces the policy. If isLate, that only begins after the probe has got through.
		denial                  expr.Any
		isLate                  bool
		hasMonOnNode, isMonDown bool
		doubt                   string
	}{
		"dropped":               {denial: drop},
		"rejected":              {denial: reject},
		"enforced late":         {denial: drop, isLate: true},
		"not enforced":          {doubt: "west doesn't enforce NetworkPolicies"},
		"the mon is down":       {isMonDown: true, doubt: "don't answer the toolbox"},
		"a mon on its own node": {denial: drop, hasMonOnNode: true},
		"only that mon": {
			denial: drop, hasMonOnNode: true, isMonDown: true, doubt: "the node on which the test's pod ran",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			node := newHost(t)
			node.configure(t, "echo 1 >/proc/sys/net/ipv4/ip_forward")
			probe, tools := node.addPod(t, "probe", probeAddress), node.addPod(t, "toolbox", toolboxAddress)
			mon := node.addPod(t, "mon", monAddress)
			if c.isMonDown {
				require.NoError(t, mon.port.Close())
			}
			var rules atomic.Pointer[[][]expr.Any]
			var lateErr error
			var waiting sync.WaitGroup
			if c.isLate {
				lateErr = errors.New("the probe has never got through")
				waiting.Go(func() {
					for connection, err := mon.port.Accept(); err == nil; connection, err = mon.port.Accept() {
						_ = connection.Close()
						if strings.HasPrefix(connection.RemoteAddr().String(), probeAddress+":") {
							lateErr = node.enforce(*rules.Load())
						}
					}
				})
			}
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				network := &w.WithProtected("a").West.Network
				network.Mons = []corev1.Pod{*w.West.MonPod("a", monAddress)}
				if c.hasMonOnNode {
					onNode := w.West.MonPod("b", nodeAddress)
					onNode.Spec.HostNetwork, onNode.Spec.NodeName = true, "n1"
					network.Mons = append(network.Mons, *onNode)
				}
				network.RunInToolbox = func(command []string) ([]byte, error) {
					return tools.command(command...).Output()
				}
				network.RunProbe = func(pod *corev1.Pod) corev1.PodStatus {
					rules.Store(new(rulesFor(t, drtest.Get(w.West, noEgress()), c.denial)))
					if c.denial != nil && !c.isLate {
						require.NoError(t, node.enforce(*rules.Load()))
					}
					return probe.run(t, pod)
				}
				if c.doubt == "" {
					require.Contains(t, w.Command().Must(drtest.RunRehearse), "west enforces NetworkPolicies. Ours")
					return
				}
				err := w.Command().RequireDoubt(drtest.RunRehearse, volume.NotIsolatedDoubt, "a")
				require.ErrorContains(t, err, c.doubt)
			})
			_ = mon.port.Close()
			waiting.Wait()
			require.NoError(t, lateErr)
		})
	}
}
