// Package submariner connects clusters of package node with Submariner's real gateway, route agent, Globalnet
// controller and Lighthouse agent. The gateways use the VXLAN cable driver.
//
// Submariner recognizes its gateway by the host name, which all nodes of a machine share. So the programs don't run in
// pods, but as processes that each get the network and the name of their node. Submariner's operator doesn't run.
package submariner

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

// Namespace is the namespace of Submariner's objects.
const Namespace = "submariner-operator"

// The names of Submariner's programs.
const (
	gateway    = "submariner-gateway"
	globalnet  = "submariner-globalnet"
	routeAgent = "submariner-route-agent"
	lighthouse = "lighthouse-agent"
)

// account is the ServiceAccount of all programs, in their own cluster and at the broker.
const account = `
{apiVersion: v1, kind: Namespace, metadata: {name: submariner-operator}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: submariner-k8s-broker}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: submariner, namespace: submariner-operator}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: submariner}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: ServiceAccount, name: submariner, namespace: submariner-operator}]
`

// Options describe one cluster of the clusterset.
type Options struct {
	// Release is a directory with the four programs, and with their CRDs in the directory crds.
	Release string
	// ID is the ID of the cluster, and Range has its global IPs.
	ID    string
	Range netip.Prefix
	// Node is the first node of the cluster, and Dir a new directory for the credentials.
	Node *node.Node
	Dir  string
	// Broker is the member whose API server is the broker, or nil if that is this cluster.
	Broker *Member
}

// Member is Submariner in one cluster. Its programs end when the cluster stops.
type Member struct {
	Options

	token string
	// running has the programs of each node by their names.
	running map[*node.Node]map[string]*process.Process
}

// Join installs the CRDs, and starts the Lighthouse agent and the route agent on the first node. The cluster has no
// gateway yet.
func Join(ctx context.Context, o Options) (*Member, error) {
	m := &Member{Options: o, running: map[*node.Node]map[string]*process.Process{}}
	if m.Broker == nil {
		m.Broker = m
	}
	crds := filepath.Join(o.Release, "crds")
	if _, err := o.Node.Kubectl(ctx, nil, "apply", "--server-side", "-f", crds); err != nil {
		return nil, err
	}
	if err := o.Node.WaitForCRDs(ctx); err != nil {
		return nil, err
	}
	if _, err := o.Node.Kubectl(ctx, []byte("---"+account), "apply", "-f", "-"); err != nil {
		return nil, err
	}
	token, err := o.Node.Kubectl(ctx, nil, "-n", Namespace, "create", "token", "submariner", "--duration=24h")
	if err != nil {
		return nil, err
	}
	m.token = strings.TrimSpace(token)
	if err := errors.Join(os.Mkdir(o.Dir, 0o700),
		os.WriteFile(filepath.Join(o.Dir, "token"), []byte(m.token), 0o600),
		os.WriteFile(filepath.Join(o.Dir, "ca.crt"), o.Node.Config.CAData, 0o600)); err != nil {
		return nil, fmt.Errorf("write Submariner's credentials in %s: %w", o.ID, err)
	}
	if err := m.AddNode(ctx, o.Node); err != nil {
		return nil, err
	}
	return m, m.start(ctx, o.Node, lighthouse)
}

// AddNode starts the route agent on a node.
func (m *Member) AddNode(ctx context.Context, n *node.Node) error {
	// Submariner looks for a device in the pod network, even on a node without pods.
	if err := n.ConfigurePodBridge(ctx); err != nil {
		return err
	}
	m.running[n] = map[string]*process.Process{}
	return m.start(ctx, n, routeAgent)
}

// StartGateway starts the gateway and Globalnet on a node that has a route agent. The first gateway of a cluster
// becomes the active one.
func (m *Member) StartGateway(ctx context.Context, n *node.Node) error {
	// Without the annotation, the gateway would ask a service on the internet for its address.
	patch := fmt.Sprintf(`metadata: {labels: {submariner.io/gateway: "true"},
  annotations: {gateway.submariner.io/public-ip: "ipv4:%s"}}`, n.NodeIP)
	if _, err := m.Node.Kubectl(ctx, nil, "patch", "node", n.Name, "-p", patch); err != nil {
		return err
	}
	return errors.Join(m.start(ctx, n, gateway), m.start(ctx, n, globalnet))
}

// KillGateway kills the gateway and Globalnet on a node, so that they can't hand over to another one.
func (m *Member) KillGateway(n *node.Node) error {
	return errors.Join(m.running[n][gateway].Stop(os.Kill), m.running[n][globalnet].Stop(os.Kill))
}

// Ended returns an error with the end of its log if a program has ended by itself.
func (m *Member) Ended() error {
	var failures []error
	for _, programs := range m.running {
		for _, p := range programs {
			failures = append(failures, p.EndedByItself())
		}
	}
	return errors.Join(failures...)
}

// GlobalIP returns the address that Globalnet has allocated to a Service.
func (m *Member) GlobalIP(ctx context.Context, namespace, service string) (netip.Addr, bool) {
	out, _ := m.Node.Kubectl(ctx, nil, "-n", namespace, "get", "globalingressip", service,
		"-o", "jsonpath={.status.allocatedIP}")
	address, err := netip.ParseAddr(out)
	return address, err == nil
}

// CheckTunnel returns an error unless the gateway on the node is active, and is connected to the other cluster.
func (m *Member) CheckTunnel(ctx context.Context, n *node.Node) error {
	out, err := m.Node.Kubectl(ctx, nil, "-n", Namespace, "get", "gateways.submariner.io", n.Name,
		"-o", "jsonpath={.status.haStatus} {.status.connections[*].status}")
	if err == nil && out != "active connected" {
		err = fmt.Errorf("the gateway on %s is %s", n.Name, out)
	}
	return err
}

// likePod gives a program the name of its node, and the credentials where a pod has them. Its arguments are the
// directory of the credentials and the program.
const likePod = `
hostname "$NODE_NAME"
mount -t tmpfs none /run
mkdir -p /run/secrets/kubernetes.io
cp -r "$1" /run/secrets/kubernetes.io/serviceaccount
exec "$2" -v=2`

// ownPod is never scheduled. The gateway writes its state into the labels of its pod.
const ownPod = `{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": %q},
"spec": {"schedulerName": "none", "containers": [{"name": "gateway", "image": "none"}]}}`

func (m *Member) start(ctx context.Context, n *node.Node, program string) error {
	if program == gateway {
		if _, err := m.Node.Kubectl(ctx, fmt.Appendf(nil, ownPod, n.Name), "-n", Namespace, "apply", "-f",
			"-"); err != nil {
			return err
		}
	}
	p, err := n.StartProcess(program, m.environment(n, program), "unshare", "--mount", "--uts", "sh", "-ec", likePod,
		"sh", m.Dir, filepath.Join(m.Release, program))
	if err != nil {
		return fmt.Errorf("start %s on %s: %w", program, n.Name, err)
	}
	m.running[n][program] = p
	return nil
}

// environment returns the variables that Submariner's operator would give to a program.
func (m *Member) environment(n *node.Node, program string) []string {
	metricsPort := "32780"
	if program == globalnet {
		metricsPort = "32781"
	}
	return []string{
		"NODE_NAME=" + n.Name, "POD_NAME=" + n.Name,
		"KUBERNETES_SERVICE_HOST=" + m.Node.NodeIP.String(), "KUBERNETES_SERVICE_PORT=6443",

		"BROKER_K8S_APISERVER=" + m.Broker.Node.NodeIP.String() + ":6443",
		"BROKER_K8S_APISERVERTOKEN=" + m.Broker.token,
		"BROKER_K8S_CA=" + base64.StdEncoding.EncodeToString(m.Broker.Node.Config.CAData),
		"BROKER_K8S_REMOTENAMESPACE=submariner-k8s-broker",

		"SUBMARINER_NAMESPACE=" + Namespace, "SUBMARINER_CLUSTERID=" + m.ID, "SUBMARINER_METRICSPORT=" + metricsPort,
		"SUBMARINER_CLUSTERCIDR=" + node.PodCIDR, "SUBMARINER_SERVICECIDR=" + node.ServiceCIDR,
		"SUBMARINER_GLOBALNET_ENABLED=true", "SUBMARINER_GLOBALCIDR=" + m.Range.String(),
		"SUBMARINER_CLUSTERSET_IP_CIDR=243.0.0.0/20",

		"SUBMARINER_CABLEDRIVER=vxlan", "CE_IPSEC_NATTPORT=4500", "SUBMARINER_NATENABLED=false",
		"AIR_GAPPED_DEPLOYMENT=true", "SUBMARINER_HEALTHCHECKENABLED=true", "SUBMARINER_HEALTHCHECKINTERVAL=1",
		"SUBMARINER_HEALTHCHECKMAXPACKETLOSSCOUNT=5",
	}
}
