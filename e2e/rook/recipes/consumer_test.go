package recipes_test

import (
	"context"
	"fmt"
	"strings"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// consumerSteps follows docs/use/external-clients.md. The second cluster has the name apps there.
func (p *recipe) consumerSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "east and apps run with Rook, and only east has rook-clusterset",
			p.startProviderAndConsumer),
		rig.NewStep("ceph", "a new Ceph cluster in east gets its global IPs", p.createExportedCluster),
		rig.NewStep("outside-host", "a host probes east and writes to an image", p.followPageOnHost),
		rig.NewStep("import", "Rook in apps connects in external mode", p.connectConsumer),
		rig.NewStep("replace-mon", "Rook in apps follows when the mon of its import is replaced",
			p.replaceMonOfConsumer),
		rig.NewStep("missed-moves", "Rook in apps has missed the moves of all mons, and gets their addresses",
			p.correctConsumer),
	}
}

func (p *recipe) startProviderAndConsumer(ctx context.Context, st rig.T) {
	apps := rig.Sites[1]
	apps.ID = "apps"
	p.StartSites(ctx, st, [2]rig.Site{rig.Sites[0], apps})
	require.NoError(st, p.CreateRoutedNetwork(ctx))
	require.NoError(st, p.AddRoute(ctx, p.East))
	p.InstallRook(ctx, st, p.East, p.West)
	sites.InstallProduct(ctx, st, p.East)
	p.WestCeph = &rig.CephCluster{Cluster: p.West, Name: apps.ID, Namespace: rig.CephNamespace}
	p.WestCeph.Shell = rig.Need(rig.StartToolbox(ctx, p.West.API, rig.CephNamespace, "toolbox"))(st)
}

func (p *recipe) followPageOnHost(ctx context.Context, st rig.T) {
	t, host := p.Terminal(ctx, st), p.Paths.Name(rig.HostID)
	sites.CreateVolumesPool(ctx, st, p.EastCeph, "osd")
	// The page begins where step 3 of the quick start ends.
	require.NoError(st, rig.Until(ctx, func() error {
		_, err := t.Try("kubectl rook-clusterset status --context east -n " + rig.CephNamespace)
		return err
	}))
	t.RunPages("host-probe",
		rig.Edit{Pattern: `\./rook-clusterset`, Text: "ip netns exec " + host + " ./rook-clusterset"})
	t.RunPages("east-toolbox")
	t.RunPages("host-key")
	// This function takes the place of Ceph's package, and of the copies of both files in /etc/ceph.
	t.Run(`rbd() { unshare --mount sh -c 'mount --bind . $0/etc/ceph && exec chroot $0 rbd "$@"' ` +
		p.East.CephRoot + ` "$@"; }`)
	t.On(host).RunPages("host-image")
	require.Regexp(st, `"used_size":[1-9]`, t.Run("in_east rbd du --format json volumes/disk1"))

	t.Run("in_east ceph osd blocklist add 192.168.1.11; in_east ceph osd blocklist range add 192.168.1.11/32")
	require.Contains(st, t.RunPages("list-fences"), "cidr:192.168.1.11")
	t.RunPages("remove-fence")
	require.NotContains(st, t.RunPages("list-fences"), "192.168.1.11")
}

func (p *recipe) connectConsumer(ctx context.Context, st rig.T) {
	t := p.Terminal(ctx, st)
	t.Run(`ln -s "$` + rig.ExamplesVariable + `"/{create-external-cluster-resources.py,import-external-cluster.sh} .`)
	t.RunPages("external-cluster")
	p.checkConsumer(ctx, st)
}

func (p *recipe) replaceMonOfConsumer(ctx context.Context, st rig.T) {
	id := p.Terminal(ctx, st).Run(`(. ./apps.env; printf %s "${ROOK_EXTERNAL_CEPH_MON_DATA%%=*}")`)
	require.Contains(st, []string{"a", "b", "c"}, id)
	require.NoError(st, p.EastCeph.FailOver(ctx, id))
	p.EastCeph.CheckAddresses(ctx, st)
	p.checkConsumer(ctx, st)
}

// checkConsumer waits until the CephConnection in apps has the mons of east. A pod there then uses what the CSI driver
// would use: these addresses, and the key that the StorageClass names.
func (p *recipe) checkConsumer(ctx context.Context, st rig.T) {
	apps := p.WestCeph
	mons := rig.Need(realceph.MonDump(ctx, p.EastCeph.Shell))(st)
	require.NoError(st, rig.Until(ctx, func() error { return apps.CheckConnection(ctx, mons) }))
	listed := apps.Kubectl(ctx, st, "get", "cephconnection", rig.CephNamespace, "-o", "jsonpath={.spec.monitors[*]}")
	name := apps.Kubectl(ctx, st, "get", "storageclass", "ceph-rbd", "-o",
		`jsonpath={.parameters.csi\.storage\.k8s\.io/node-stage-secret-name}`)
	var secret corev1.Secret
	require.NoError(st, apps.API.Client.Get(ctx, client.ObjectKey{Namespace: rig.CephNamespace, Name: name}, &secret))
	key := string(secret.Data["userKey"])
	// The first two bytes of a key are its type.
	require.True(st, strings.HasPrefix(key, "AQ"), "Linux before 7.0 needs a key of the type aes")

	driver := apps.Shell.To(rig.Access{MonHost: strings.ReplaceAll(listed, " ", ","), Key: key})
	driver.Flags = fmt.Sprintf(" --name=client.%s", secret.Data["userID"])
	require.NoError(st, realceph.PutObject(ctx, driver, "volumes", "from-apps", strings.NewReader(listed)))
	read := rig.Need(realceph.ObjectSum(ctx, p.EastCeph.Shell, "volumes", "from-apps"))(st)
	require.Equal(st, rig.SumOf([]byte(listed)), read)
	st.Notef("the CephConnection in apps has %s, and a pod has written there with the key of the CSI driver", listed)
}

// correctConsumer gives Rook in apps the list that it has after missed moves: the right names at old addresses.
func (p *recipe) correctConsumer(ctx context.Context, st rig.T) {
	apps := p.WestCeph
	var old []string
	for id := range rig.Need(realceph.MonDump(ctx, p.EastCeph.Shell))(st) {
		old = append(old, fmt.Sprintf("%s=192.0.2.%d:6789", id, len(old)+1))
	}
	apps.Kubectl(ctx, st, "scale", rig.OperatorDeployment, "--replicas=0")
	apps.Kubectl(ctx, st, "delete", "pod", "-l", "app=rook-ceph-operator")
	apps.Kubectl(ctx, st, "patch", "configmap/rook-ceph-mon-endpoints", "-p",
		fmt.Sprintf(`{"data":{"data":%q}}`, strings.Join(old, ",")))
	apps.Kubectl(ctx, st, "patch", "cephconnection", rig.CephNamespace, "--type=merge", "-p",
		`{"spec":{"monitors":["192.0.2.1:6789"]}}`)
	apps.Kubectl(ctx, st, "scale", rig.OperatorDeployment, "--replicas=1")
	require.NoError(st, apps.WaitForRollout(ctx, rig.CephNamespace, rig.OperatorDeployment))

	p.Terminal(ctx, st).RunPages("correct-consumer")
	p.checkConsumer(ctx, st)
}
