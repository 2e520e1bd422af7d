package proof_test

import (
	"context"
	"fmt"
	"strings"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
)

// consumerSteps follows docs/external-clients.md. The second cluster has the name apps there.
func (p *proof) consumerSteps() []step {
	return []step{
		{"clusters", "east and apps run with Rook, and only east has rook-clusterset", p.startProviderAndConsumer},
		{"ceph", "a new Ceph cluster in east gets its global IPs", p.createExportedCluster},
		{"outside-host", "a host probes east and writes to an image", p.followPageOnHost},
		{"import", "Rook in apps connects in external mode", p.connectConsumer},
		{"replace-mon", "Rook in apps follows when the mon of its import is replaced", p.replaceMonOfConsumer},
		{"missed-moves", "Rook in apps has missed the moves of all mons, and gets their addresses", p.correctConsumer},
	}
}

func (p *proof) startProviderAndConsumer(ctx context.Context, pt point) {
	apps := sites[1]
	apps.id = "apps"
	p.startSites(ctx, pt, [2]site{sites[0], apps})
	require.NoError(pt, p.createRoutedNetwork(ctx))
	require.NoError(pt, p.addRoute(ctx, p.east))
	p.installRook(ctx, pt, p.east, p.west)
	p.east.installProduct(ctx, pt)
	p.westCeph = &cephCluster{cluster: p.west, name: apps.id, namespace: cephNamespace}
	p.westCeph.shell = need(startToolbox(ctx, p.west.node, cephNamespace, "toolbox"))(pt)
}

func (p *proof) followPageOnHost(ctx context.Context, pt point) {
	t, host := p.terminal(ctx, pt), p.paths.name(hostID)
	p.eastCeph.createVolumesPool(ctx, pt, "osd")
	// The page begins where step 7 of the tutorial ends.
	require.NoError(pt, until(ctx, func() error {
		_, err := t.try("kubectl rook-clusterset status --context east -n " + cephNamespace)
		return err
	}))
	t.runPages("host-probe", edit{`\./rook-clusterset`, "ip netns exec " + host + " ./rook-clusterset"})
	t.runPages("east-toolbox")
	t.runPages("host-key")
	// This function takes the place of Ceph's package, and of the copies of both files in /etc/ceph.
	t.run(`rbd() { unshare --mount sh -c 'mount --bind . $0/etc/ceph && exec chroot $0 rbd "$@"' ` +
		p.east.cephRoot + ` "$@"; }`)
	t.on(host).runPages("host-image")
	require.Regexp(pt, `"used_size":[1-9]`, t.run("in_east rbd du --format json volumes/disk1"))

	t.run("in_east ceph osd blocklist add 192.168.1.11; in_east ceph osd blocklist range add 192.168.1.11/32")
	require.Contains(pt, t.runPages("list-fences"), "cidr:192.168.1.11")
	t.runPages("remove-fence")
	require.NotContains(pt, t.runPages("list-fences"), "192.168.1.11")
}

func (p *proof) connectConsumer(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	t.run(`ln -s "$` + examplesVariable + `"/{create-external-cluster-resources.py,import-external-cluster.sh} .`)
	t.runPages("external-cluster")
	p.checkConsumer(ctx, pt)
}

func (p *proof) replaceMonOfConsumer(ctx context.Context, pt point) {
	id := p.terminal(ctx, pt).run(`(. ./apps.env; printf %s "${ROOK_EXTERNAL_CEPH_MON_DATA%%=*}")`)
	require.Contains(pt, []string{"a", "b", "c"}, id)
	require.NoError(pt, p.eastCeph.failOver(ctx, id))
	p.eastCeph.checkAddresses(ctx, pt)
	p.checkConsumer(ctx, pt)
}

// checkConsumer waits until the CephConnection in apps has the mons of east. A pod there then uses what the CSI driver
// would use: these addresses, and the key that the StorageClass names.
func (p *proof) checkConsumer(ctx context.Context, pt point) {
	apps := p.westCeph
	mons := need(realceph.MonDump(ctx, p.eastCeph.shell))(pt)
	require.NoError(pt, until(ctx, func() error { return apps.checkConnection(ctx, mons) }))
	listed := apps.kubectl(ctx, pt, "get", "cephconnection", cephNamespace, "-o", "jsonpath={.spec.monitors[*]}")
	name := apps.kubectl(ctx, pt, "get", "storageclass", "ceph-rbd", "-o",
		`jsonpath={.parameters.csi\.storage\.k8s\.io/node-stage-secret-name}`)
	var secret corev1.Secret
	require.NoError(pt, apps.node.Client.Get(ctx, client.ObjectKey{Namespace: cephNamespace, Name: name}, &secret))
	key := string(secret.Data["userKey"])
	// The first two bytes of a key are its type.
	require.True(pt, strings.HasPrefix(key, "AQ"), "Linux before 7.0 needs a key of the type aes")

	driver := apps.shell.to(access{monHost: strings.ReplaceAll(listed, " ", ","), key: key})
	driver.flags = fmt.Sprintf(" --name=client.%s", secret.Data["userID"])
	require.NoError(pt, realceph.PutObject(ctx, driver, "volumes", "from-apps", strings.NewReader(listed)))
	read := need(realceph.ObjectSum(ctx, p.eastCeph.shell, "volumes", "from-apps"))(pt)
	require.Equal(pt, sumOf([]byte(listed)), read)
	pt.logf("the CephConnection in apps has %s, and a pod has written there with the key of the CSI driver", listed)
}

// correctConsumer gives Rook in apps the list that it has after missed moves: the right names at old addresses.
func (p *proof) correctConsumer(ctx context.Context, pt point) {
	apps := p.westCeph
	var old []string
	for id := range need(realceph.MonDump(ctx, p.eastCeph.shell))(pt) {
		old = append(old, fmt.Sprintf("%s=192.0.2.%d:6789", id, len(old)+1))
	}
	apps.kubectl(ctx, pt, "scale", operatorDeployment, "--replicas=0")
	apps.kubectl(ctx, pt, "delete", "pod", "-l", "app=rook-ceph-operator")
	apps.kubectl(ctx, pt, "patch", "configmap/rook-ceph-mon-endpoints", "-p",
		fmt.Sprintf(`{"data":{"data":%q}}`, strings.Join(old, ",")))
	apps.kubectl(ctx, pt, "patch", "cephconnection", cephNamespace, "--type=merge", "-p",
		`{"spec":{"monitors":["192.0.2.1:6789"]}}`)
	apps.kubectl(ctx, pt, "scale", operatorDeployment, "--replicas=1")
	require.NoError(pt, apps.waitForRollout(ctx, cephNamespace, operatorDeployment))

	p.terminal(ctx, pt).runPages("correct-consumer")
	p.checkConsumer(ctx, pt)
}
