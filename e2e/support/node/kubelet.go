package node

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

const cgroupRoot = "/sys/fs/cgroup"

const kubeletConfiguration = `
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: false}, webhook: {enabled: false}, x509: {clientCAFile: {{.Dir}}/ca.crt}}
authorization: {mode: AlwaysAllow}
tlsCertFile: {{.Dir}}/kubelet.crt
tlsPrivateKeyFile: {{.Dir}}/kubelet.key
containerRuntimeEndpoint: unix://{{.Dir}}/containerd.sock
podLogsDir: {{.Dir}}/podlogs
volumePluginDir: {{.Dir}}/volumeplugins
# The machine can lack systemd, and have cgroups of version 1 or 2. cgroupsPerQOS puts all containers
# below one cgroup, by which the cleanup finds them.
cgroupDriver: cgroupfs
cgroupRoot: /{{.CGroup}}
cgroupsPerQOS: true
enforceNodeAllocatable: []
failCgroupV1: false
failSwapOn: false
makeIPTablesUtilChains: false
# The test serves DNS at the address of the first node.
clusterDNS: ["{{.FirstIP}}"]
clusterDomain: cluster.local
resolvConf: {{.Dir}}/resolv.conf
# Never delete images, and ignore the disk usage of the machine.
evictionHard: {memory.available: 100Mi, nodefs.available: 100Mi, imagefs.available: 100Mi}
imageGCHighThresholdPercent: 100
localStorageCapacityIsolation: false
volumeStatsAggPeriod: -1s
# Tests create many pods at once.
maxPods: 200
kubeAPIQPS: 100
kubeAPIBurst: 200
eventRecordQPS: 0
registryPullQPS: 0
`

func (n *Node) startKubelet() error {
	if err := makeCgroups(n.cgroup); err != nil {
		return err
	}
	return n.run("kubelet", n.kubeletArgs()...)
}

func (n *Node) kubeletArgs() []string {
	return []string{
		"--config=" + n.seenDir + "/kubelet.yaml", "--kubeconfig=" + n.seenDir + "/kubelet.kubeconfig",
		"--root-dir=" + n.seenDir + "/kubelet",
		"--hostname-override=" + n.Name, "--node-ip=" + n.NodeIP.String(),
		// No test reads the statistics of containers.
		"--housekeeping-interval=1m",
	}
}

// makeCgroups creates the cgroup for the kubelet, in each hierarchy of version 1 or in version 2.
func makeCgroups(cgroup string) error {
	controllers, err := os.ReadFile(filepath.Join(cgroupRoot, "cgroup.controllers"))
	tops := []string{cgroupRoot}
	if err != nil {
		tops, _ = filepath.Glob(cgroupRoot + "/*")
	}
	for _, controller := range []string{"cpu", "cpuset", "hugetlb", "memory", "pids"} {
		if !slices.Contains(strings.Fields(string(controllers)), controller) {
			continue
		}
		if err := os.WriteFile(filepath.Join(cgroupRoot, "cgroup.subtree_control"), []byte("+"+controller),
			0o600); err != nil {
			return fmt.Errorf("enable cgroup controller %s: %w", controller, err)
		}
	}
	for _, top := range tops {
		if err := os.Mkdir(filepath.Join(top, cgroup), 0o755); err != nil && !errors.Is(err, fs.ErrExist) {
			return fmt.Errorf("create the cgroup of the node: %w", err)
		}
	}
	return nil
}
