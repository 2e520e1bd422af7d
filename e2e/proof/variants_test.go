package proof_test

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

// variant is a way to set the global IP of a mon.
type variant struct {
	name string
	// containers get the global IP as argument. MonHost sets it in mon_host too.
	containers []string
	monHost    bool
	works      bool
}

var variants = []variant{
	{name: "daemon-alone", containers: []string{"mon"}},
	{name: "daemon-and-mon-host", containers: []string{"mon"}, monHost: true},
	{name: "mon-host-left", containers: []string{"init-mon-fs", "mon"}},
	{name: "all-of-it", containers: []string{"init-mon-fs", "mon"}, monHost: true, works: true},
}

func (p *proof) startWithoutProduct(ctx context.Context, st rig.T) {
	p.StartClusterset(ctx, st)
	require.NoError(st, rookstandin.InstallKinds(p.East.API.Config))
	p.createPlain(ctx, st)
}

// trySimplerWays starts a mon in each way, and checks whether it answers at its global IP.
func (p *proof) trySimplerWays(ctx context.Context, st rig.T) {
	template := &appsv1.Deployment{}
	require.NoError(st,
		p.East.API.Client.Get(ctx, client.ObjectKey{Namespace: plainNamespace, Name: "rook-ceph-mon-a"}, template))
	for _, v := range variants {
		st.Run(v.name, func(t *testing.T) { p.tryVariant(ctx, rig.T{T: t, Report: st.Report}, v, template) })
	}
}

func (p *proof) tryVariant(ctx context.Context, st rig.T, v variant, template *appsv1.Deployment) {
	m := p.startMon(ctx, st, v, template)
	defer func() { _, _ = m.cluster.API.Kubectl(ctx, nil, "delete", "namespace", m.namespace, "--wait=false") }()
	require.NoError(st, rig.Until(ctx, func() error { _, err := m.status(ctx); return err }))
	inEast := p.Plain.Shell
	// The mon accepts connections even if it does not answer.
	for _, address := range []netip.Addr{m.global, m.clusterIP} {
		require.NoError(st, rig.Until(ctx, func() error { return checkConnects(ctx, inEast, address) }))
	}
	if !v.works {
		inEast.At(m.global).DoesNotReach(ctx, st)
		// By now it would have joined its monmap.
		status := rig.Need(m.status(ctx))(st)
		require.True(st, status.Rank < 0 || status.address() == m.clusterIP,
			"rank %d at %s", status.Rank, status.address())
		known := "no address"
		if address := status.address(); address.IsValid() {
			known = "its ClusterIP " + address.String()
		}
		st.Notef("%s: rank %d, %s in the monmap, no answer at its global IP %s", v.name, status.Rank, known, m.global)
		return
	}
	require.NoError(st, rig.Until(ctx, func() error {
		_, err := inEast.At(m.global).Run(ctx, nil, "ceph", "--connect-timeout", rig.ShortTimeout, "quorum_status")
		return err
	}))
	status := rig.Need(m.status(ctx))(st)
	require.Zero(st, status.Rank)
	require.Equal(st, m.global, status.address())
	inEast.At(m.clusterIP).DoesNotReach(ctx, st)
	st.Notef("%s: rank 0, answers at its global IP %s but not at its ClusterIP %s", v.name, m.global, m.clusterIP)
}

// testMon is a mon that the test has created.
type testMon struct {
	cluster           *rig.Cluster
	namespace         string
	clusterIP, global netip.Addr
}

// startMon copies a mon of the plain cluster into its own namespace, and sets its address in the given way.
func (p *proof) startMon(ctx context.Context, st rig.T, v variant, template *appsv1.Deployment) testMon {
	c := p.East.API.Client
	m := testMon{cluster: p.East, namespace: "naive-" + v.name}
	require.NoError(st, c.Create(ctx, &corev1.Namespace{Name: m.namespace}))
	require.NoError(
		st, c.Create(ctx,
			&corev1.ServiceAccount{Namespace: m.namespace, Name: "rook-ceph-default"}))
	copied := func(o client.Object, meta *metav1.ObjectMeta, name string, edit func()) {
		require.NoError(st, c.Get(ctx, client.ObjectKey{Namespace: plainNamespace, Name: name}, o))
		*meta = metav1.ObjectMeta{Namespace: m.namespace, Name: name}
		edit()
		require.NoError(st, c.Create(ctx, o))
	}
	service := &corev1.Service{}
	copied(service, &service.ObjectMeta, template.Name, func() {
		service.Spec.ClusterIP, service.Spec.ClusterIPs = "", nil
	})
	m.clusterIP = netip.MustParseAddr(service.Spec.ClusterIP)
	m.global = exportService(ctx, st, p.East, m.namespace, service.Name)

	address := map[bool]netip.Addr{false: m.clusterIP, true: m.global}
	for _, name := range []string{"rook-ceph-config", "rook-ceph-mons-keyring", "rook-ceph-mon"} {
		secret := &corev1.Secret{}
		copied(secret, &secret.ObjectMeta, name, func() {
			if _, ok := secret.Data["mon_host"]; ok {
				// The mon must not find the two other mons of the original cluster.
				secret.Data["mon_host"], secret.Data["mon_initial_members"] = []byte(rig.MonHost(address[v.monHost])),
					[]byte("a")
			}
		})
	}
	override := &corev1.ConfigMap{}
	copied(override, &override.ObjectMeta, "rook-config-override", func() {})

	d := template.DeepCopy()
	d.ObjectMeta = metav1.ObjectMeta{Namespace: m.namespace, Name: d.Name, Labels: d.Labels}
	pod := &d.Spec.Template.Spec
	for _, containers := range [][]corev1.Container{pod.InitContainers, pod.Containers} {
		for i := range containers {
			for j, arg := range containers[i].Args {
				if strings.HasPrefix(arg, "--public-addr=") {
					containers[i].Args[j] = "--public-addr=" +
						address[slices.Contains(v.containers, containers[i].Name)].String()
				}
			}
		}
	}
	for i := range pod.Volumes {
		// Each mon needs its own store.
		if path := pod.Volumes[i].HostPath; path != nil {
			path.Path = strings.ReplaceAll(path.Path, plainNamespace, m.namespace)
		}
	}
	require.NoError(st, c.Create(ctx, d))
	return m
}

func (m testMon) status(ctx context.Context) (monStatus, error) {
	pods := &corev1.PodList{}
	if err := m.cluster.API.Client.List(ctx, pods, client.InNamespace(m.namespace)); err != nil {
		return monStatus{}, fmt.Errorf("list the pods of %s: %w", m.namespace, err)
	}
	if len(pods.Items) == 0 {
		return monStatus{}, fmt.Errorf("the mon in %s has no pod", m.namespace)
	}
	return readMonStatus(ctx, m.cluster.Node, m.namespace, pods.Items[0].Name, "a")
}
