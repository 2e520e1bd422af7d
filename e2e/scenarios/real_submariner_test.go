package scenarios_test

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

// The variables with the inputs of `make e2e-submariner`.
const (
	globalnetVariable = "SUBMARINER_GLOBALNET"
	agentVariable     = "SUBMARINER_AGENT"
	crdsVariable      = "SUBMARINER_CRDS"
)

func TestRealSubmarinerNewCluster(t *testing.T) {
	withRealSubmariner(t, func(w *world.World, _ *realSubmariner) {
		c := newCluster(t, w, "rook-ceph", true)
		c.createRookDeployment()
		c.createCephCluster()
		c.startOperator()
		c.waitForRook()
		c.waitForGlobalIPs(3)
		c.waitUntilReady()
		c.waitUntilEachDaemonAnswers()
		require.Empty(t, c.loadBalancers(), "fallback Services")
		require.NotContains(t, c.events(), "ExportStuck")
	})
}

func TestRealSubmarinerLostAddresses(t *testing.T) {
	withRealSubmariner(t, func(w *world.World, s *realSubmariner) { loseAndRestoreAddresses(t, w, s) })
}

func TestRealSubmarinerBrokenObjects(t *testing.T) {
	withRealSubmariner(t, func(w *world.World, s *realSubmariner) { breakAndRepairObjects(t, w, s) })
}

// withRealSubmariner runs a scenario in a network namespace of its own, with the real Globalnet, Lighthouse agent,
// cert-manager and kube-proxy. Rook and Ceph are simulated. The daemons only answer at their pod IPs, so a connection
// shows where the rules of kube-proxy lead.
//
// The installation consists of the shipped manifests, without any setting or shortened wait. So each scenario needs its
// own cluster, in which it only labels the namespace rook-ceph.
func withRealSubmariner(t *testing.T, scenario func(*world.World, *realSubmariner)) {
	if os.Getenv(globalnetVariable) == "" {
		t.Skip("needs root and the programs of Submariner: run make e2e-submariner")
	}
	if !*inNetworkNamespace {
		_, err := assets.Program(t.Context(), "kube-proxy")
		require.NoError(t, err)
		runInNetworkNamespace(t)
		return
	}
	require.NoError(t, process.MakeAllAddressesLocal())
	ctx := context.WithoutCancel(t.Context())
	w, err := world.StartWith(ctx, world.Options{Network: true})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, w.Stop()) })
	watchReplicas(t, w.Plane)
	require.NoError(t, ceph.RunKubelet(t.Context(), w.Plane.Client, controlplane.Namespace, rookstandin.DefaultNodes))
	scenario(w, startSubmariner(t, w))
}

// realSubmariner runs the controllers of one cluster, which is also its own broker.
type realSubmariner struct {
	test      *testing.T
	world     *world.World
	logs      string
	globalnet *process.Process
}

// members has the objects that Submariner's operator and gateway would create. Globalnet only works on the host that
// the local Endpoint names.
const members = `
apiVersion: v1
kind: Namespace
metadata: {name: submariner-operator}
---
apiVersion: v1
kind: Namespace
metadata: {name: submariner-k8s-broker}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: submariner, namespace: submariner-operator}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: submariner}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: ServiceAccount, name: submariner, namespace: submariner-operator}]
---
apiVersion: submariner.io/v1
kind: Cluster
metadata: {name: east, namespace: submariner-operator}
spec: {cluster_id: east, global_cidr: [242.0.0.0/16], cluster_cidr: [10.244.0.0/16], service_cidr: [10.96.0.0/16]}
---
apiVersion: submariner.io/v1
kind: Endpoint
metadata: {name: east, namespace: submariner-operator}
spec:
  cluster_id: east
  hostname: %q
  subnets: [242.0.0.0/16]
  cable_name: east
  backend: vxlan
  private_ip: 192.0.2.1
  public_ip: ""
  nat_enabled: false
`

// submarinerEnv is the environment of both controllers.
var submarinerEnv = []string{"SUBMARINER_NAMESPACE=" + mcsstandin.OperatorNamespace, "SUBMARINER_CLUSTERID=east"}

func startSubmariner(t *testing.T, w *world.World) *realSubmariner {
	_, err := envtest.InstallCRDs(w.Plane.Config,
		envtest.CRDInstallOptions{Paths: []string{os.Getenv(crdsVariable)}, ErrorIfPathMissing: true})
	require.NoError(t, err)
	hostname, err := os.Hostname()
	require.NoError(t, err)
	require.NoError(t, w.Plane.Apply(t.Context(), fmt.Appendf(nil, members, hostname)))
	// kube-proxy masquerades connections to external IPs, and needs an address for that.
	out, err := exec.CommandContext(t.Context(), "ip", "address", "add", "192.0.2.1/32", "dev", "lo").CombinedOutput()
	require.NoError(t, err, "%s", out)

	s := &realSubmariner{test: t, world: w, logs: t.TempDir()}
	kubeProxy, err := assets.Program(t.Context(), "kube-proxy")
	require.NoError(t, err)
	s.runDuring(t, s.run(t, "kube-proxy", nil, kubeProxy, "--kubeconfig="+w.Plane.Kubeconfig, "--proxy-mode=iptables",
		"--conntrack-max-per-core=0", "--iptables-localhost-nodeports=false"))
	w.Network.OnlyPodIPs()
	s.runDuring(t, s.startAgent(t))
	s.start(t)
	t.Cleanup(func() {
		if s.stop(t); t.Failed() {
			t.Log(s.globalnet.Tail())
		}
	})
	return s
}

func (s *realSubmariner) run(t *testing.T, name string, env []string, command ...string) *process.Process {
	p, err := process.Start(s.logs, name, command[0], env, command[1:]...)
	require.NoError(t, err)
	// The steps would otherwise go on waiting for a program that has died. This process runs no other scenario.
	go wait.UntilWithContext(s.test.Context(), func(context.Context) {
		if err := p.EndedByItself(); err != nil {
			abort(err)
		}
	}, time.Second)
	return p
}

// runDuring stops a process at the end of the test, which fails if the process has ended before.
func (*realSubmariner) runDuring(t *testing.T, p *process.Process) {
	t.Cleanup(func() {
		require.NoError(t, p.Ended())
		require.NoError(t, p.Stop(syscall.SIGKILL))
	})
}

// startAgent starts the Lighthouse agent. It only takes its credentials from where a pod has them, so it gets a mount
// namespace with its own /run.
func (s *realSubmariner) startAgent(t *testing.T) *process.Process {
	plane := s.world.Plane
	kubeconfig, err := plane.ServiceAccountKubeconfig(t.Context(), mcsstandin.OperatorNamespace, "submariner")
	require.NoError(t, err)
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	require.NoError(t, err)
	account := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(account, "token"), []byte(config.BearerToken), 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(account, "ca.crt"), config.CAData, 0o600))
	server := strings.TrimPrefix(config.Host, "https://")
	host, port, err := net.SplitHostPort(server)
	require.NoError(t, err)
	env := append([]string{
		"KUBERNETES_SERVICE_HOST=" + host, "KUBERNETES_SERVICE_PORT=" + port, "SUBMARINER_GLOBALNET_ENABLED=true",
		"SUBMARINER_CLUSTERSET_IP_CIDR=243.0.0.0/20", "BROKER_K8S_APISERVER=" + server,
		"BROKER_K8S_APISERVERTOKEN=" + config.BearerToken, "BROKER_K8S_INSECURE=true",
		"BROKER_K8S_REMOTENAMESPACE=" + mcsstandin.BrokerNamespace,
	}, submarinerEnv...)
	const script = `set -e
		target=/run/secrets/kubernetes.io/serviceaccount
		mount -t tmpfs none /run
		mkdir -p $target
		cp "$1"/* $target
		exec "$2"`
	return s.run(t, "lighthouse-agent", env,
		"unshare", "--mount", "sh", "-c", script, "sh", account, os.Getenv(agentVariable))
}

func (s *realSubmariner) start(t *testing.T) {
	env := append([]string{"SUBMARINER_METRICSPORT=18081", "NODE_NAME=gateway"}, submarinerEnv...)
	kubeconfig, err := s.world.Plane.ServiceAccountKubeconfig(t.Context(), mcsstandin.OperatorNamespace, "submariner")
	require.NoError(t, err)
	s.globalnet = s.run(t, "globalnet", env, os.Getenv(globalnetVariable), "--kubeconfig", kubeconfig)
}

func (s *realSubmariner) stop(t *testing.T) {
	require.NoError(t, s.globalnet.EndedByItself())
	require.NoError(t, s.globalnet.Stop(syscall.SIGTERM))
}
