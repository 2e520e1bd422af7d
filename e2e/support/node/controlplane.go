package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"syscall"

	"k8s.io/client-go/discovery"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/credentials"
)

// Each node has its own loopback device, so the ports can be fixed.
const (
	etcdURL      = "http://127.0.0.1:2379"
	etcdPeersURL = "http://127.0.0.1:2380"
	apiServerURL = "https://127.0.0.1:6443"
)

func (n *Node) makeCredentials() error {
	var err error
	if n.credentials, err = credentials.NewAuthority(n.path("pki")); err != nil {
		return err
	}
	nodeIP, serviceIP := net.IP(n.NodeIP.AsSlice()), net.ParseIP(kubernetesIP)
	names := []string{"localhost", "kubernetes", "kubernetes.default", "kubernetes.default.svc"}
	if err := n.credentials.Server("apiserver", names, net.IPv4(127, 0, 0, 1), nodeIP, serviceIP); err != nil {
		return err
	}
	// The client certificate of the API server for the kubelet.
	if err := n.credentials.Client("apiserver-kubelet", "kube-apiserver", "system:masters"); err != nil {
		return err
	}
	if n.Config, err = n.credentials.Admin(apiServerURL); err != nil {
		return err
	}
	n.Config.Dial = n.DialContext
	return n.writeCredentials(apiServerURL)
}

// writeCredentials gives the kubelet its certificates, and writes the kubeconfigs for the API server at the URL.
func (n *Node) writeCredentials(url string) error {
	if err := n.credentials.Server(n.Name, []string{n.Name}, n.NodeIP.AsSlice()); err != nil {
		return err
	}
	for name, source := range map[string]string{
		"ca.crt": "ca.crt", "kubelet.crt": n.Name + ".crt", "kubelet.key": n.Name + ".key",
	} {
		if err := os.Link(n.credentials.Path(source), n.path(name)); err != nil {
			return fmt.Errorf("give the kubelet its certificates: %w", err)
		}
	}
	kubelet, err := n.credentials.Config(url, "system:node:"+n.Name, "system:nodes")
	if err != nil {
		return err
	}
	admin, err := n.credentials.Admin(url)
	if err != nil {
		return err
	}
	return errors.Join(credentials.WriteKubeconfig(n.path("kubelet.kubeconfig"), kubelet),
		credentials.WriteKubeconfig(n.Kubeconfig, admin))
}

// startControlPlane starts etcd and the control plane.
func (n *Node) startControlPlane(ctx context.Context) error {
	if err := n.run("etcd",
		"--name="+n.Name, "--data-dir="+n.path("etcd"), "--unsafe-no-fsync", "--log-level=warn",
		"--listen-client-urls="+etcdURL, "--advertise-client-urls="+etcdURL,
		"--listen-peer-urls="+etcdPeersURL, "--initial-advertise-peer-urls="+etcdPeersURL,
		"--initial-cluster="+n.Name+"="+etcdPeersURL,
	); err != nil {
		return err
	}
	if err := n.startAPIServer(ctx); err != nil {
		return err
	}
	if err := n.run("kube-controller-manager",
		"--kubeconfig="+n.Kubeconfig, "--leader-elect=false", "--secure-port=0",
		"--kube-api-qps=200", "--kube-api-burst=400",
		"--service-account-private-key-file="+n.credentials.Path("sa.key"),
		"--root-ca-file="+n.credentials.Path("ca.crt"),
	); err != nil {
		return err
	}
	return n.run("kube-scheduler",
		"--kubeconfig="+n.Kubeconfig, "--leader-elect=false", "--secure-port=0",
	)
}

func (n *Node) startKubeProxy(args ...string) error {
	kubeProxy, err := n.startProgram("kube-proxy", append(n.kubeProxyArgs(), args...)...)
	n.kubeProxy = kubeProxy
	return err
}

func (n *Node) kubeProxyArgs() []string {
	return append([]string{
		"--kubeconfig=" + n.seenDir + "/kubeconfig", "--hostname-override=" + n.Name,
		"--proxy-mode=iptables", "--cluster-cidr=" + PodCIDR, "--iptables-localhost-nodeports=false",
		// Apply changes of Services at once.
		"--iptables-min-sync-period=100ms",
		// The limit belongs to the machine and cannot be changed in a network namespace.
		"--conntrack-max-per-core=0",
	}, n.options.KubeProxyArgs...)
}

// RestartKubeProxy restarts kube-proxy with additional arguments.
func (n *Node) RestartKubeProxy(args ...string) error {
	// A background job of a shell script ignores interrupts, and kube-proxy inherits that.
	if err := n.kubeProxy.Stop(syscall.SIGTERM); err != nil {
		return err
	}
	return n.startKubeProxy(args...)
}

// startAPIServer returns once the API server is ready.
func (n *Node) startAPIServer(ctx context.Context) error {
	pki := n.credentials
	if err := n.run("kube-apiserver",
		"--etcd-servers="+etcdURL,
		"--advertise-address="+n.NodeIP.String(), "--secure-port=6443",
		"--tls-cert-file="+pki.Path("apiserver.crt"), "--tls-private-key-file="+pki.Path("apiserver.key"),
		"--client-ca-file="+pki.Path("ca.crt"),
		// The name of the node cannot be resolved.
		"--kubelet-preferred-address-types=InternalIP",
		"--kubelet-client-certificate="+pki.Path("apiserver-kubelet.crt"),
		"--kubelet-client-key="+pki.Path("apiserver-kubelet.key"),
		"--authorization-mode=Node,RBAC", "--allow-privileged",
		"--service-account-issuer=https://kubernetes.default.svc",
		"--service-account-key-file="+pki.Path("sa.key"), "--service-account-signing-key-file="+pki.Path("sa.key"),
		"--service-cluster-ip-range="+ServiceCIDR,
		"--event-ttl=20m",
	); err != nil {
		return err
	}
	discoveryClient, err := discovery.NewDiscoveryClientForConfig(n.Config)
	if err != nil {
		return fmt.Errorf("create the discovery client: %w", err)
	}
	if err := n.eventually(ctx, "the API server is ready", func(ctx context.Context) error {
		return discoveryClient.RESTClient().Get().AbsPath("/readyz").Param("verbose", "true").Do(ctx).Error()
	}); err != nil {
		return err
	}
	if n.Client, err = client.NewWithWatch(n.Config, client.Options{Scheme: scheme.Scheme}); err != nil {
		return fmt.Errorf("create a client: %w", err)
	}
	return nil
}
