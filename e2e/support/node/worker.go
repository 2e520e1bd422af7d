package node

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
)

// maxWorkers limits the workers of a cluster, including its guests. Each node has routes to that many pod networks.
const maxWorkers = 4

// AddWorker adds a node that has its own network namespace, containerd, kubelet and kube-proxy, and waits until it is
// Ready. It can run Ceph's daemons, but it shares the kernel and the files of the machine, so it can't mount RBD or
// CephFS volumes, and it sees the disks of all other nodes.
//
// The worker gets the next free address after that of the first node, and the default route that the first node has
// now. Call this method on the first node, and not concurrently. Stop of the first node also ends its workers.
func (n *Node) AddWorker(ctx context.Context) (*Node, error) {
	return n.addWorker(ctx, n.options.Images)
}

// AddEmptyWorker adds a worker that only has the given image archives, and a taint that keeps pods away.
func (n *Node) AddEmptyWorker(ctx context.Context, images ...string) (*Node, error) {
	w, err := n.addWorker(ctx, images)
	if err != nil {
		return nil, err
	}
	_, err = n.Kubectl(ctx, nil, "taint", "node", w.Name, "empty:NoSchedule")
	return w, err
}

// Unplug cuts a worker off from the network, as if it had died. Call it on the first node.
func (n *Node) Unplug(ctx context.Context, worker *Node) error {
	return n.runScript(ctx, "ip link set "+worker.port()+" nomaster")
}

func (n *Node) addWorker(ctx context.Context, images []string) (*Node, error) {
	w, err := n.nextWorker("worker")
	if err != nil {
		return nil, err
	}
	w.options.Images = images
	if err := n.startWorker(ctx, w); err != nil {
		return nil, fmt.Errorf("add node %s (set %s to keep its logs): %w", w.Name, keepVariable, err)
	}
	return w, nil
}

func (n *Node) startWorker(ctx context.Context, w *Node) error {
	network, err := n.prepareWorker(ctx, w)
	if err != nil {
		return err
	}
	if err := addNamespace(ctx, w.Name); err != nil {
		return err
	}
	cable := fmt.Sprintf("ip link add %s up master %s type veth peer name %[2]s netns %s", w.port(), Bridge, w.Name)
	if err := n.runScript(ctx, cable); err != nil {
		return err
	}
	if err := w.runScript(ctx, network); err != nil {
		return err
	}
	if err := w.startContainerd(ctx); err != nil {
		return err
	}
	if err := w.importImages(ctx); err != nil {
		return err
	}
	return w.join(ctx)
}

// nextWorker returns a node with the next number. Its files and its cgroup are inside those of the first node, so that
// the cleanup finds them.
func (n *Node) nextWorker(kind string) (*Node, error) {
	if n.number != 0 {
		return nil, fmt.Errorf("%s is a worker: add further workers to %s", n.Name, n.options.Name)
	}
	if n.workers == maxWorkers {
		return nil, fmt.Errorf("%s already has %d workers, which is the limit", n.Name, maxWorkers)
	}
	n.workers++
	name, short := fmt.Sprint(n.Name, "-", kind, n.workers), fmt.Sprint("w", n.workers)
	w := &Node{
		Name: name, NetNS: namespacePath(name), NodeIP: n.options.nodeIP(n.workers),
		API: n.API, Logs: filepath.Join(n.Logs, name),
		number: n.workers, dir: n.path(short), seenDir: n.path(short), cgroup: filepath.Join(n.cgroup, short),
		options: n.options, credentials: n.credentials, processes: n.processes,
	}
	w.Kubeconfig, w.Network = w.path("kubeconfig"), w
	return w, nil
}

// port returns the name of the device that connects a worker to the bridge of the first node.
func (n *Node) port() string { return fmt.Sprint("port", n.number) }

// prepareWorker writes the files of a worker, and returns the shell commands that configure its network.
func (n *Node) prepareWorker(ctx context.Context, w *Node) (network string, err error) {
	if err := errors.Join(w.writeFiles(), w.writeCredentials("https://"+n.NodeIP.String()+":6443")); err != nil {
		return "", err
	}
	route, err := n.Command(ctx, "ip", "route", "show", "default").Output()
	if err != nil {
		return "", fmt.Errorf("read the default route of %s: %w", n.Name, err)
	}
	// The flags of the route follow its device.
	gateway, _, _ := strings.Cut(string(route), " dev ")
	return w.networkScript(gateway+" dev "+Bridge) + "\niptables " + MasqueradeRule, nil
}
