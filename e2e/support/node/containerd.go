package node

import (
	"context"
	"fmt"
)

// containerdConfiguration keeps all files in the directory of the node.
const containerdConfiguration = `
version = 3
root = "{{.Dir}}/containerd"
state = "{{.Dir}}/run"
imports = []
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.nri.v1.nri",
  "io.containerd.image-verifier.v1.bindir"]

[grpc]
  address = "{{.Dir}}/containerd.sock"
[ttrpc]
  address = "{{.Dir}}/containerd.sock.ttrpc"

[plugins."io.containerd.shim.v1.manager"]
  socket_dir = "{{.Dir}}/s"
[plugins."io.containerd.metadata.v1.bolt"]
  no_sync = true
[plugins."io.containerd.cri.v1.images"]
  snapshotter = "overlayfs"
  [plugins."io.containerd.cri.v1.images".pinned_images]
    sandbox = "{{.PauseImage}}"
[plugins."io.containerd.cri.v1.runtime"]
  # Without the capability CAP_SYS_RESOURCE, which root may lack in a container or a virtual machine, runc cannot do it.
  restrict_oom_score_adj = true
  netns_mounts_under_state_dir = true
  # No test reads the statistics of containers. By default, they are collected every second, which keeps a guest busy.
  stats_collect_period = "24h"
  [plugins."io.containerd.cri.v1.runtime".cni]
    bin_dirs = ["{{.CNIPlugins}}"]
    conf_dir = "{{.Dir}}/cni"
    use_internal_loopback = true
  [plugins."io.containerd.cri.v1.runtime".containerd]
    default_runtime_name = "runc"
    [plugins."io.containerd.cri.v1.runtime".containerd.runtimes.runc]
      runtime_type = "io.containerd.runc.v2"
      [plugins."io.containerd.cri.v1.runtime".containerd.runtimes.runc.options]
        Root = "{{.Dir}}/runc"
        SystemdCgroup = false
`

// cniConfiguration configures the pod network. With hairpinMode, a pod can reach itself through a Service.
const cniConfiguration = `
{"cniVersion": "1.0.0", "name": "{{.CNINetwork}}", "plugins": [{
  "type": "bridge", "bridge": "{{.CNIDevice}}", "isGateway": true, "hairpinMode": true, "ipMasq": false,
  "ipam": {"type": "host-local", "dataDir": "{{.Dir}}/addresses", "subnet": "{{.PodCIDR}}",
    "routes": [{"dst": "0.0.0.0/0"}]}
}]}
`

func (n *Node) containerdArgs() []string {
	return []string{"--config=" + n.seenDir + "/containerd.toml", "--log-level=warn"}
}

func (n *Node) startContainerd(ctx context.Context) error {
	if err := n.run("containerd", n.containerdArgs()...); err != nil {
		return err
	}
	return n.eventually(ctx, "containerd answers", func(ctx context.Context) error {
		out, err := n.ctr(ctx, "version")
		if err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
}

func (n *Node) importImages(ctx context.Context) error {
	return n.ImportImages(ctx, append([]string{n.program("pause.tar")}, n.options.Images...)...)
}

// ImportImages imports image archives into this node. It also unpacks them, so that the first pod starts faster.
func (n *Node) ImportImages(ctx context.Context, archives ...string) error {
	for _, archive := range archives {
		if out, err := n.ctr(ctx, "--namespace=k8s.io", "images", "import", archive); err != nil {
			return fmt.Errorf("import image %s: %w: %s", archive, err, out)
		}
	}
	return nil
}

// TagImage gives an imported image another name.
func (n *Node) TagImage(ctx context.Context, image, name string) error {
	if out, err := n.ctr(ctx, "--namespace=k8s.io", "images", "tag", image, name); err != nil {
		return fmt.Errorf("tag image %s as %s: %w: %s", image, name, err, out)
	}
	return nil
}

func (n *Node) ctr(ctx context.Context, args ...string) ([]byte, error) {
	address := "--address=" + n.path("containerd.sock")
	return n.Command(ctx, n.program("ctr"), append([]string{address}, args...)...).CombinedOutput()
}

// The images in pause.tar of assets.Nodes, and in ceph.tar of assets.Ceph.
const (
	PauseImage = "localhost/pause:e2e"
	CephImage  = "localhost/ceph:e2e"
)
