// Package node starts a real Kubernetes cluster in its own network namespace: etcd, the control plane, containerd,
// kubelet and kube-proxy run as processes, without a container engine on the machine. It needs root.
//
// A cluster starts with one node. AddWorker adds a node that shares the kernel of the machine, and AddGuest adds one
// with a kernel of its own, which can mount Ceph's volumes.
//
// Several clusters can have the same pod and service networks. The caller connects them.
package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/credentials"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/kubeapi"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

const pollInterval = 100 * time.Millisecond

// keepVariable keeps the logs of a node if it is set.
const keepVariable = "ROOK_CLUSTERSET_KEEP"

// PodCIDR is the pod network of each cluster. Each node has 24 bits of it.
const PodCIDR = "10.244.0.0/16"

const (
	// ServiceCIDR is the Service network of each cluster.
	ServiceCIDR = "10.96.0.0/16"
	// kubernetesIP is the first address of ServiceCIDR.
	kubernetesIP = "10.96.0.1"
)

// maxDirLength is limited by containerd, which allows 42 characters for the directory of its sockets. That of a worker
// is DIR/w1/s.
const maxDirLength = 37

// Options are the options of a node.
type Options struct {
	// Name is the name of the Node, its network namespace and its cgroup.
	Name string
	// Dir has all files of the node. Start creates it, and Stop removes it. Its path has at most 37 characters.
	Dir string
	// Programs is the directory of assets.Nodes.
	Programs string
	// Images are image archives to import besides the pause image, into each node that isn't a guest.
	Images []string
	// NodeIP is the address of the node in a network of 24 bits, 192.0.2.1 by default.
	NodeIP netip.Addr
	// KubeProxyArgs are additional arguments for each start of kube-proxy.
	KubeProxyArgs []string
}

// Node is the first node of a running Kubernetes cluster, or one of its workers.
type Node struct {
	Name string
	// NetNS is the path of the network namespace.
	NetNS string
	// NodeIP of the first node is also the address of the DNS server for pods.
	NodeIP netip.Addr
	// API has administrator permissions.
	kubeapi.API
	Logs string

	// number is 0 for the first node, and counts the workers from 1.
	number int
	// dir has the files of the node. seenDir is the same directory as its programs see it, which differs in a guest.
	dir, seenDir string
	// cgroup contains all containers of the node.
	cgroup string
	// workers is the number of workers that were added to the first node.
	workers   int
	lock      *os.File
	kubeProxy *process.Process

	// All nodes of a cluster share these.
	options     Options
	credentials *credentials.Authority
	processes   *process.Group
}

// Start starts a node and waits until it is Ready. It first removes the rest of a crashed run. The caller must call
// Stop.
func Start(ctx context.Context, o Options) (*Node, error) {
	if err := o.check(); err != nil {
		return nil, fmt.Errorf("start node %s: %w", o.Name, err)
	}
	if missing := Missing(); len(missing) > 0 {
		return nil, fmt.Errorf("start node %s: this machine lacks: %s", o.Name, strings.Join(missing, "; "))
	}
	lock, err := lockName(o.Name)
	if err != nil {
		return nil, err
	}
	o.NodeIP = cmp.Or(o.NodeIP, netip.MustParseAddr("192.0.2.1"))
	n := &Node{
		Name: o.Name, NetNS: namespacePath(o.Name), NodeIP: o.NodeIP,
		Logs: filepath.Join(o.Dir, "logs"),
		dir:  o.Dir, seenDir: o.Dir, cgroup: cgroupName(o.Name), lock: lock,
		options: o, processes: &process.Group{},
	}
	n.API = kubeapi.API{
		ClusterName: o.Name, Kubeconfig: n.path("kubeconfig"), Network: n, KubectlPath: n.program("kubectl"),
	}
	if err := errors.Join(cleanUp(o.Name, o.Dir, savedDir(lock)), saveDir(lock, o.Dir)); err != nil {
		return nil, unlock(lock, fmt.Errorf("clean up node %s: %w", o.Name, err))
	}
	if err := n.start(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("start node %s (set %s to keep its logs): %w", o.Name, keepVariable, err),
			n.Stop())
	}
	return n, nil
}

func (o Options) check() error {
	if o.Name == "" || strings.Trim(o.Name, "abcdefghijklmnopqrstuvwxyz0123456789-") != "" {
		return fmt.Errorf("%q is not a valid name for a Node", o.Name)
	}
	if !filepath.IsAbs(o.Dir) || filepath.Clean(o.Dir) != o.Dir || len(o.Dir) > maxDirLength || o.Dir == "/" {
		return fmt.Errorf("directory %q is not a clean absolute path of at most %d characters", o.Dir, maxDirLength)
	}
	return nil
}

// start starts the components in the order of their dependencies, and imports images at the same time.
func (n *Node) start(ctx context.Context) error {
	if err := n.writeFiles(); err != nil {
		return err
	}
	if err := n.makeNetwork(ctx); err != nil {
		return err
	}
	if err := n.makeCredentials(); err != nil {
		return err
	}
	if err := n.startContainerd(ctx); err != nil {
		return err
	}
	group, groupCtx := errgroup.WithContext(ctx)
	group.Go(func() error { return n.importImages(groupCtx) })
	group.Go(func() error { return n.startControlPlane(groupCtx) })
	if err := group.Wait(); err != nil {
		return err
	}
	return n.join(ctx)
}

// join starts the kubelet and kube-proxy, and waits until the node is Ready.
func (n *Node) join(ctx context.Context) error {
	// All kubelets of a machine use the same socket for device plugins, and fail if it exists.
	kubelets.Lock()
	defer kubelets.Unlock()
	if err := n.startKubelet(); err != nil {
		return err
	}
	if err := n.waitForNode(ctx); err != nil {
		return err
	}
	// kube-proxy ends if the Node gets its address more than 30 s after the start of kube-proxy.
	return n.startKubeProxy()
}

// kubelets is locked while a kubelet starts.
var kubelets sync.Mutex

// waitForNode waits until the Node is Ready and the default ServiceAccount exists.
func (n *Node) waitForNode(ctx context.Context) error {
	isTemporary := func(taint corev1.Taint) bool { return taint.Key != GuestLabel }
	return n.eventually(ctx, "Node "+n.Name+" is Ready", func(ctx context.Context) error {
		var node corev1.Node
		if err := n.Client.Get(ctx, client.ObjectKey{Name: n.Name}, &node); err != nil {
			return err
		}
		for _, condition := range node.Status.Conditions {
			if condition.Type == corev1.NodeReady && condition.Status != corev1.ConditionTrue {
				return fmt.Errorf("it is not Ready: %s: %s", condition.Reason, condition.Message)
			}
		}
		if len(node.Status.Conditions) == 0 || slices.ContainsFunc(node.Spec.Taints, isTemporary) {
			return fmt.Errorf("its conditions are %v, its taints %v", node.Status.Conditions, node.Spec.Taints)
		}
		return n.Client.Get(ctx, client.ObjectKey{Namespace: "default", Name: "default"}, &corev1.ServiceAccount{})
	})
}

// Stop ends all processes and containers of the first node and of its workers, and removes their files. It doesn't do
// anything for a worker.
func (n *Node) Stop() error {
	lock := n.lock
	if n.lock = nil; lock == nil {
		return nil
	}
	// The kubelet ends before containerd, because it would restart containers.
	return unlock(lock, errors.Join(n.keepLogs(), n.processes.Kill(), cleanUp(n.Name, n.options.Dir)))
}

// Died returns an error if a program of the cluster has ended by itself.
func (n *Node) Died() error { return n.processes.EndedByItself() }

func (n *Node) keepLogs() error {
	if os.Getenv(keepVariable) == "" {
		return nil
	}
	kept, err := os.MkdirTemp("", n.Name+"-logs-")
	if err != nil {
		return fmt.Errorf("keep the logs of node %s: %w", n.Name, err)
	}
	fmt.Fprintln(os.Stderr, "the logs of node", n.Name, "are kept in", kept)
	// Copy the logs of the containers, not the kubelet's links to them.
	failures := []error{os.CopyFS(kept, os.DirFS(n.Logs))}
	ofWorkers, _ := filepath.Glob(n.path("w?", "podlogs"))
	for _, dir := range append(ofWorkers, n.path("podlogs")) {
		failures = append(failures, os.CopyFS(filepath.Join(kept, "pods"), os.DirFS(dir)))
	}
	return errors.Join(failures...)
}

// run starts a program in the network namespace, until Stop. It uses nsenter, because `ip netns exec` would mount
// another /sys without cgroups.
func (n *Node) run(name string, args ...string) error {
	_, err := n.startProgram(name, args...)
	return err
}

func (n *Node) startProgram(name string, args ...string) (*process.Process, error) {
	return n.processes.Start(n.Logs, name, "nsenter", n.environment(),
		append([]string{"--net=" + n.NetNS, n.program(name)}, args...)...)
}

// environment returns variables that also mark the process as one of this cluster.
func (n *Node) environment() []string {
	return []string{
		marker(n.options.Name),
		"PATH=" + n.options.Programs + ":" + os.Getenv("PATH") + ":/usr/sbin:/sbin",
		// The programs mostly wait. More threads would use CPU time to look for work.
		"GOMAXPROCS=1",
		// kubectl stores its cache in the home directory.
		"HOME=" + n.dir,
	}
}

func (n *Node) path(elements ...string) string {
	return filepath.Join(append([]string{n.dir}, elements...)...)
}

func (n *Node) program(name string) string { return filepath.Join(n.options.Programs, name) }

// eventually waits until the check passes, and fails if a process of the node has ended.
func (n *Node) eventually(ctx context.Context, what string, check func(context.Context) error) error {
	return process.Await(ctx, pollInterval, what, n.processes.Ended, check)
}
