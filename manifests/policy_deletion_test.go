package manifests

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
)

// deletionDenied is a part of the message of the policy rook-clusterset-deletion.
const deletionDenied = "a Ceph daemon advertises the global IP of this"

const exportedServiceLabel = "submariner.io/exportedServiceRef"

// guardedObjects are the objects of one namespace. The status lists all of them except for the unused ones.
type guardedObjects struct {
	monService, monExport, osdService, balancer, unused client.Object
	internal, unusedInternal, ingress, unusedIngress    client.Object
	// setStatus stores the list in a status that names this UID, and returns once the policy has this effect.
	setStatus func(uid types.UID, isEnforced bool)
}

func createGuardedObjects(t *testing.T, admin client.Client, namespace string) guardedObjects {
	t.Helper()
	meta := func(name string) metav1.ObjectMeta { return named(namespace, name, v1alpha1.ManagedLabels()) }
	owned := meta("rook-ceph-mon-a")
	owned.OwnerReferences = []metav1.OwnerReference{
		{APIVersion: "ceph.rook.io/v1", Kind: "CephCluster", Name: "my-cluster", UID: "cluster"},
	}
	internalOf := func(export string) client.Object {
		return service(named(namespace, "submariner-"+export, map[string]string{exportedServiceLabel: export}))
	}
	addresses := newAddresses(namespace, "my-cluster")
	g := guardedObjects{
		monService: service(owned), monExport: serviceExport(meta("rook-ceph-mon-a")),
		osdService: service(meta("rook-ceph-osd-0")), balancer: service(meta("rook-clusterset-osd-1")),
		unused:   service(meta("rook-ceph-osd-1")),
		internal: internalOf("rook-ceph-mon-a"), unusedInternal: internalOf("web"),
		ingress: ingressIP(meta("rook-ceph-mon-a")), unusedIngress: ingressIP(meta("web")),
	}
	// An object without a status, which GitOps can create, must not hide the one with the list.
	empty := newAddresses(namespace, "another")
	require.Eventually(t, func() bool { return admin.Create(t.Context(), empty) == nil }, timeout, interval)
	for _, object := range []client.Object{
		g.monService, g.monExport, g.osdService, g.balancer, g.unused, addresses,
		g.internal, g.unusedInternal, g.ingress, g.unusedIngress,
	} {
		require.NoError(t, admin.Create(t.Context(), object))
	}
	g.setStatus = func(uid types.UID, isEnforced bool) {
		require.NoError(t, store.SetStatus(addresses, v1alpha1.CephClusterAddressesStatus{
			ObjectUID: uid, Conditions: []metav1.Condition{},
			Guarded: []string{"rook-ceph-mon-a", "rook-ceph-osd-0", "rook-clusterset-osd-1"},
		}))
		require.NoError(t, admin.Status().Update(t.Context(), addresses))
		g.waitUntilEnforced(t, admin, isEnforced)
	}
	g.setStatus(addresses.GetUID(), true)
	listMons(t, admin, namespace, "a=242.0.0.1:6789")
	waitUntilRefused(t, admin, g.monService, true)
	// The cleanup of the server deletes the Services first.
	t.Cleanup(func() {
		ctx := context.WithoutCancel(t.Context())
		require.NoError(t, client.IgnoreNotFound(admin.Delete(ctx, addresses)))
		g.waitUntilEnforced(t, admin, false)
		listMons(t, admin, namespace, "")
		waitUntilRefused(t, admin, g.monService, false)
	})
	return g
}

func (g guardedObjects) waitUntilEnforced(t *testing.T, admin client.Client, want bool) {
	t.Helper()
	waitUntilRefused(t, admin, g.osdService, want)
}

func waitUntilRefused(t *testing.T, admin client.Client, object client.Object, want bool) {
	t.Helper()
	require.Eventually(t, func() bool {
		err := admin.Delete(context.WithoutCancel(t.Context()), object, client.DryRunAll)
		return (err != nil) == want
	}, timeout, interval, "the deletion of %s is refused: %t", object.GetName(), want)
}

// listMons writes Rook's mon endpoints.
func listMons(t *testing.T, admin client.Client, namespace, mons string) {
	t.Helper()
	endpoints := &corev1.ConfigMap{Namespace: namespace, Name: rook.MonEndpointsName}
	_, err := controllerutil.CreateOrUpdate(context.WithoutCancel(t.Context()), admin, endpoints, func() error {
		endpoints.Data = map[string]string{"data": mons}
		return nil
	})
	require.NoError(t, err)
}

// clientOf returns a client with this name that may do everything.
func clientOf(t *testing.T, admin *rest.Config, username string) client.Client {
	t.Helper()
	config := rest.CopyConfig(admin)
	config.Impersonate = rest.ImpersonationConfig{UserName: username, Groups: []string{"system:masters"}}
	c, err := client.New(config, client.Options{Scheme: newScheme(t)})
	require.NoError(t, err)
	return c
}

func TestPolicyOnlyLetsControllersDeleteWhatADaemonUses(t *testing.T) {
	config, admin := apiServer(t)
	g := createGuardedObjects(t, admin, "rook-ceph")
	account := func(name string) client.Client { return clientOf(t, config, "system:serviceaccount:"+name) }
	operator, renamedRook := account("operators:rook-ceph-system"), account("storage:prod-operator")
	flux, argoCD := account("flux-system:kustomize-controller"), account("argocd:argocd-application-controller")
	collector, manager := account("kube-system:generic-garbage-collector"), managerClient(t, config)
	globalnet := account("submariner-operator:submariner-globalnet")
	type options = []client.DeleteOption
	foreground := client.PropagationPolicy(metav1.DeletePropagationForeground)
	background := client.PropagationPolicy(metav1.DeletePropagationBackground)
	atOnce := client.GracePeriodSeconds(0)
	likeRook := options{foreground, atOnce}
	withUID := func(o client.Object) options { return options{background, client.Preconditions{UID: new(o.GetUID())}} }
	for name, c := range map[string]struct {
		by      client.Client
		object  client.Object
		options options
		denial  string
	}{
		"an admin, a ServiceExport": {
			admin, g.monExport, nil, "kubectl -n rook-ceph annotate --overwrite serviceexports.multicluster.x-k8s.io " +
				"rook-ceph-mon-a " + v1alpha1.AllowDeletionAnnotation + "=true",
		},
		"an admin, a Service":                {admin, g.monService, nil, "--overwrite services rook-ceph-mon-a "},
		"an admin, a LoadBalancer Service":   {admin, g.balancer, nil, deletionDenied},
		"an admin, a Service that is unused": {admin, g.unused, nil, ""},
		"an admin, an internal Service":      {admin, g.internal, nil, "services submariner-rook-ceph-mon-a "},
		"an admin, a GlobalIngressIP":        {admin, g.ingress, nil, "globalingressips.submariner.io rook-ceph-"},
		"an admin, another internal Service": {admin, g.unusedInternal, nil, ""},
		"an admin, another GlobalIngressIP":  {admin, g.unusedIngress, nil, ""},
		"Globalnet, its Service":             {globalnet, g.internal, nil, ""},
		"Globalnet, its GlobalIngressIP":     {globalnet, g.ingress, nil, ""},
		"Flux, an internal Service":          {flux, g.internal, options{background}, deletionDenied},
		"an admin, with Rook's options":      {admin, g.monService, likeRook, deletionDenied},
		"Flux":                               {flux, g.monExport, options{background}, deletionDenied},
		"Flux, by force":                     {flux, g.monService, options{atOnce}, deletionDenied},
		"Argo CD":                            {argoCD, g.monService, options{foreground}, deletionDenied},
		"Rook":                               {operator, g.monService, nil, ""},
		"Rook under another name":            {renamedRook, g.monService, likeRook, ""},
		"Rook's options, a ServiceExport":    {renamedRook, g.monExport, likeRook, deletionDenied},
		"Rook's options, an OSD's Service":   {renamedRook, g.osdService, likeRook, deletionDenied},
		"the manager":                        {manager, g.monExport, nil, ""},
		"the garbage collector":              {collector, g.monService, withUID(g.monService), ""},
		"a UID, but no owner":                {argoCD, g.osdService, withUID(g.osdService), deletionDenied},
	} {
		t.Run(name, func(t *testing.T) {
			requireDenial(t, c.by.Delete(t.Context(), c.object, append(c.options, client.DryRunAll)...), c.denial)
		})
	}
}

func TestPolicyGuardsEachObjectOfACollection(t *testing.T) {
	_, admin := apiServer(t)
	g := createGuardedObjects(t, admin, "rook-ceph")
	for _, kind := range []client.Object{
		&corev1.Service{}, serviceExport(metav1.ObjectMeta{}), ingressIP(metav1.ObjectMeta{}),
	} {
		for _, selector := range []client.MatchingLabels{nil, v1alpha1.ManagedLabels()} {
			requireDenial(t, admin.DeleteAllOf(t.Context(), kind, client.InNamespace("rook-ceph"), selector),
				deletionDenied)
		}
	}
	for _, object := range []client.Object{g.monService, g.monExport, g.osdService, g.balancer, g.internal, g.ingress} {
		require.NoError(t, admin.Get(t.Context(), client.ObjectKeyFromObject(object), object))
	}
}

// These are the deletions of pkg/globalnet/controllers/uninstall.go in Submariner.
func TestPolicyLetsGlobalnetUninstallItself(t *testing.T) {
	config, admin := apiServer(t)
	g := createGuardedObjects(t, admin, "rook-ceph")
	globalnet := clientOf(t, config, "system:serviceaccount:any-namespace:submariner-globalnet")
	require.NoError(t, globalnet.Delete(t.Context(), g.internal))
	require.NoError(t, globalnet.DeleteAllOf(t.Context(), g.ingress, client.InNamespace("rook-ceph")))
	for _, object := range []client.Object{g.internal, g.ingress} {
		require.True(t, apierrors.IsNotFound(admin.Get(t.Context(), client.ObjectKeyFromObject(object), object)))
	}
}

// The status still names the mon, as it does while no leader runs.
func TestPolicyGuardsTheServiceOfAMonWhileRookListsItsGlobalIP(t *testing.T) {
	_, admin := apiServer(t)
	mon := createGuardedObjects(t, admin, "rook-ceph").monService.(*corev1.Service)
	// The outcomes alternate, so that each wait ends with the list of its own case.
	for _, c := range []struct {
		mons      string
		isRefused bool
	}{
		{"b=242.0.0.2:6789,aa=242.0.0.1:6789", false},
		{"b=242.0.0.2:6789,a=242.0.0.1:3300", true},
		{"b=242.0.0.2:6789,a=" + mon.Spec.ClusterIP + ":6789", false},
		{"nonsense,,a=" + mon.Spec.ClusterIP + "0:6789", true},
		{"", false},
		{"a=[fd00:200::1]:6789", true},
	} {
		listMons(t, admin, "rook-ceph", c.mons)
		waitUntilRefused(t, admin, mon, c.isRefused)
	}
	ipv6 := serviceAt("fd00:96::9", named("rook-ceph", "rook-ceph-mon-b", nil))
	require.NoError(t, admin.Create(t.Context(), ipv6))
	listMons(t, admin, "rook-ceph", "b=[fd00:96::9]:6789")
	waitUntilRefused(t, admin, mon, false)
	require.NoError(t, admin.Delete(t.Context(), ipv6))
}

func TestPolicyIgnoresTheServiceOfAMonWithTheRangeProvider(t *testing.T) {
	_, admin := apiServer(t)
	g := createGuardedObjects(t, admin, "with-range")
	patch := `{"metadata": {"annotations": {"` + v1alpha1.CIDRAnnotation + `": "10.200.1.0/24"}}}`
	require.NoError(t, admin.Patch(t.Context(), &corev1.Namespace{Name: "with-range"},
		client.RawPatch(types.MergePatchType, []byte(patch))))
	waitUntilRefused(t, admin, g.monService, false)
	requireDenial(t, admin.Delete(t.Context(), g.balancer), deletionDenied)
}

func TestPolicyAllowsADeletionOnPurpose(t *testing.T) {
	_, admin := apiServer(t)
	export := createGuardedObjects(t, admin, "rook-ceph").monExport
	for _, c := range []struct{ value, denial string }{{"false", deletionDenied}, {"true", ""}} {
		export.SetAnnotations(map[string]string{v1alpha1.AllowDeletionAnnotation: c.value})
		require.NoError(t, admin.Update(t.Context(), export))
		requireDenial(t, admin.Delete(t.Context(), export), c.denial)
	}
}

func TestPolicyIgnoresAStatusFromABackup(t *testing.T) {
	_, admin := apiServer(t)
	createGuardedObjects(t, admin, "rook-ceph").setStatus("of a backup", false)
}

func TestPolicyEndsWithTheNamespace(t *testing.T) {
	_, admin := apiServer(t)
	g := createGuardedObjects(t, admin, "guarded-until-deleted")
	require.NoError(t, admin.Delete(t.Context(), &corev1.Namespace{Name: "guarded-until-deleted"}))
	g.waitUntilEnforced(t, admin, false)
}

func TestPolicyIgnoresADisabledNamespace(t *testing.T) {
	_, admin := apiServer(t)
	g := createGuardedObjects(t, admin, "guarded-until-disabled")
	require.NoError(t, setLabel(t, admin, "guarded-until-disabled", v1alpha1.EnabledLabel, `"false"`))
	g.waitUntilEnforced(t, admin, false)
}
