package node

import (
	"bytes"
	"fmt"
	"os"
	"text/template"
)

// writeFiles creates the directories of the node, and the configuration of containerd and the kubelet.
func (n *Node) writeFiles() error {
	for _, dir := range []string{n.Logs, n.path("pki"), n.path("s"), n.path("cni")} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return fmt.Errorf("create the directories of the node: %w", err)
		}
	}
	for name, text := range map[string]string{
		"containerd.toml": containerdConfiguration, "cni/pods.conflist": cniConfiguration,
		"kubelet.yaml": kubeletConfiguration, "resolv.conf": "nameserver {{.FirstIP}}\n",
	} {
		if err := n.write(name, text); err != nil {
			return err
		}
	}
	return nil
}

// write fills in the template and writes it as a file of the node.
func (n *Node) write(name, text string) error {
	parsed, err := template.New(name).Parse(text)
	if err != nil {
		return fmt.Errorf("parse the template of %s: %w", name, err)
	}
	var filled bytes.Buffer
	if err := parsed.Execute(&filled, map[string]string{
		"Dir": n.seenDir, "FirstIP": n.options.NodeIP.String(), "PodCIDR": podCIDR(n.number),
		"PauseImage": PauseImage, "CGroup": n.cgroup,
		"CNIPlugins": cniPlugins, "CNINetwork": cniNetwork(n.Name), "CNIDevice": cniDevice,
	}); err != nil {
		return fmt.Errorf("execute the template of %s: %w", name, err)
	}
	if err := os.WriteFile(n.path(name), filled.Bytes(), 0o600); err != nil {
		return fmt.Errorf("write %s: %w", name, err)
	}
	return nil
}
