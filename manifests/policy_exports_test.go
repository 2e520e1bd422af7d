package manifests

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/services"
)

// serviceExportKind returns the CRD of ServiceExports, without a schema.
func serviceExportKind() *apiextensionsv1.CustomResourceDefinition {
	return &apiextensionsv1.CustomResourceDefinition{
		ObjectMeta: metav1.ObjectMeta{Name: "serviceexports.multicluster.x-k8s.io", Annotations: map[string]string{
			apiextensionsv1.KubeAPIApprovedAnnotation: "unapproved, a test",
		}},
		Spec: apiextensionsv1.CustomResourceDefinitionSpec{
			Group: "multicluster.x-k8s.io",
			Scope: apiextensionsv1.NamespaceScoped,
			Names: apiextensionsv1.CustomResourceDefinitionNames{
				Plural: "serviceexports", Singular: "serviceexport", Kind: "ServiceExport",
				ListKind: "ServiceExportList",
			},
			Versions: []apiextensionsv1.CustomResourceDefinitionVersion{{
				Name: "v1alpha1", Served: true, Storage: true,
				Schema: &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: &apiextensionsv1.JSONSchemaProps{
					Type: "object", XPreserveUnknownFields: new(true),
				}},
			}},
		},
	}
}

func serviceExport(meta metav1.ObjectMeta) *unstructured.Unstructured {
	export := &unstructured.Unstructured{}
	export.SetAPIVersion("multicluster.x-k8s.io/v1alpha1")
	export.SetKind("ServiceExport")
	export.SetNamespace(meta.Namespace)
	export.SetName(meta.Name)
	export.SetLabels(meta.Labels)
	export.SetOwnerReferences(meta.OwnerReferences)
	return export
}

// osdService returns the Service that the leader creates for an OSD, with a change.
func osdService(namespace, id string, change func(*corev1.Service)) *corev1.Service {
	s := services.NewClusterIP(rook.Daemon{Type: rook.OSD, ID: id, Namespace: namespace}, inventory.Cluster{})
	if change != nil {
		change(s)
	}
	return s
}

func event(namespace string, code reason.Code) *eventsv1.Event {
	return &eventsv1.Event{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, GenerateName: "rook-ceph-"}, EventTime: metav1.NowMicro(),
		Type:      corev1.EventTypeNormal,
		Regarding: corev1.ObjectReference{Kind: "CephCluster", Namespace: namespace, Name: "rook-ceph"},
		Reason:    code.Event(),
		Action:    "Export", ReportingController: v1alpha1.Manager, ReportingInstance: "a",
	}
}

// withObjectsOfOthers adds objects to withPolicies that the manager must not write, such as kube-dns, the Service of a
// mon, and ServiceExports of an admin.
func withObjectsOfOthers(t *testing.T) (manager, admin client.Client) {
	t.Helper()
	manager, admin = withPolicies(t)
	require.Eventually(t, func() bool {
		err := manager.Create(t.Context(), serviceExport(named("off", "rook-ceph-mon-a", v1alpha1.ManagedLabels())))
		return apierrors.IsInvalid(err)
	}, timeout, interval, "the kind is served, and the policy is enforced")
	dns := &corev1.Service{
		ObjectMeta: named("kube-system", "kube-dns", nil),
		Spec:       corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 53}}},
	}
	require.NoError(t, client.IgnoreAlreadyExists(admin.Create(t.Context(), dns)))
	otherLabels := map[string]string{"team": "storage"}
	for _, o := range []client.Object{
		service(named("rook-ceph", "rook-ceph-mon-a", nil)),
		service(named("rook-ceph", "rook-ceph-osd-7", otherLabels)),
		serviceExport(named("rook-ceph", "rook-ceph-mon-b", otherLabels)),
		serviceExport(named("off", "rook-ceph-osd-3", v1alpha1.ManagedLabels())),
		&corev1.ConfigMap{
			ObjectMeta: named("rook-ceph", rook.MonEndpointsName, otherLabels),
			Data:       map[string]string{"data": "a=10.96.0.1:6789"},
		},
		&corev1.ConfigMap{
			ObjectMeta: named("off", rook.MonEndpointsName, otherLabels),
			Data:       map[string]string{"data": "a=10.96.0.1:6789"},
		},
	} {
		require.NoError(t, admin.Create(t.Context(), o), o.GetName())
	}
	return manager, admin
}

func TestManagerCanExportDaemons(t *testing.T) {
	manager, admin := withObjectsOfOthers(t)
	ctx := t.Context()
	mon, osd := serviceExport(named("rook-ceph", "rook-ceph-mon-a", v1alpha1.ManagedLabels())),
		serviceExport(named("rook-ceph", "rook-ceph-osd-0", v1alpha1.ManagedLabels()))
	osds := osdService("rook-ceph", "0", nil)
	annotate := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"annotations":{"a":"b"}}}`))
	for _, o := range []client.Object{mon, osds, osd} {
		require.NoError(t, manager.Create(ctx, o), o.GetName())
		require.NoError(t, manager.Patch(ctx, o, annotate), o.GetName())
		require.NoError(t, manager.Delete(ctx, o), o.GetName())
	}
	require.NoError(t, manager.Create(ctx, event("rook-ceph", reason.Exported)))
	require.NoError(t, manager.Create(ctx, event("off", reason.NamespaceDisabled)))
	reload := &corev1.ConfigMap{ObjectMeta: named("rook-ceph", v1alpha1.ReloadName, v1alpha1.ManagedLabels())}
	require.NoError(t, manager.Create(ctx, reload))
	require.NoError(t, manager.Delete(ctx, reload))
	endpoints := &corev1.ConfigMap{}
	require.NoError(t,
		manager.Get(ctx, client.ObjectKey{Namespace: "rook-ceph", Name: rook.MonEndpointsName}, endpoints))
	endpoints.Data["data"] = "a=242.0.0.1:6789,b=[fd42::2]:3300"
	require.NoError(t, manager.Update(ctx, endpoints))
	require.NoError(t, admin.Delete(ctx, endpoints))
	cluster := inventory.Cluster{Namespace: "rook-ceph", Name: "rook-ceph", UID: "u"}
	first := monlist.WithFirstMon(nil, cluster, map[string]inventory.Observed{"a": {
		Port: 6789, ServiceOwner: "u",
		Export: inventory.Export{Record: inventory.Record{Advertised: netip.MustParseAddr("242.0.0.1")}},
	}})
	require.NoError(t, manager.Create(ctx, first, client.DryRunAll))
	require.NoError(
		t, manager.Create(ctx,
			services.NewClusterIP(rook.Daemon{Type: rook.MDS, ID: "fs-a", Namespace: "rook-ceph"}, cluster)))
	// Objects that Rook created with its own multiClusterService are taken over with their spec.
	cephCluster := []metav1.OwnerReference{
		{APIVersion: "ceph.rook.io/v1", Kind: "CephCluster", Name: "rook-ceph", UID: "u"},
	}
	adopted := osdService("rook-ceph", "5", func(s *corev1.Service) {
		s.Labels, s.OwnerReferences, s.Spec.Selector = nil, cephCluster, map[string]string{"ceph-osd-id": "5"}
	})
	adoptedExport := serviceExport(
		metav1.ObjectMeta{Namespace: "rook-ceph", Name: "rook-ceph-osd-5", OwnerReferences: cephCluster})
	for _, o := range []client.Object{adopted, adoptedExport} {
		require.NoError(t, admin.Create(ctx, o))
		require.NoError(t, manager.Patch(ctx, o, client.RawPatch(types.MergePatchType,
			[]byte(`{"metadata":{"labels":{"app.kubernetes.io/managed-by":"rook-clusterset",`+
				`"rook-clusterset.io/managed":"true"},"ownerReferences":[]}}`))))
	}
	// A policy engine may change the label app.kubernetes.io/managed-by.
	relabelled := serviceExport(named("rook-ceph", "rook-ceph-osd-6",
		map[string]string{v1alpha1.ManagedLabel: "true", v1alpha1.ManagedByLabel: "a-policy-engine"}))
	require.NoError(t, admin.Create(ctx, relabelled))
	require.NoError(t, manager.Patch(ctx, relabelled, annotate))
	require.NoError(t, manager.Delete(ctx, relabelled))
	// Managed objects can be deleted in a disabled namespace.
	leftover, service := serviceExport(named("cleanup", "rook-ceph-osd-3", v1alpha1.ManagedLabels())),
		osdService("cleanup", "3", nil)
	for _, o := range []client.Object{leftover, service} {
		require.NoError(t, admin.Create(ctx, o))
	}
	require.NoError(t, manager.Delete(ctx, leftover))
	require.NoError(t, manager.Delete(ctx, service))
}

func TestManagerCannotWriteOtherObjects(t *testing.T) {
	manager, admin := withObjectsOfOthers(t)
	ownedByRook := osdService("rook-ceph", "6", func(s *corev1.Service) {
		s.Labels, s.OwnerReferences = nil,
			[]metav1.OwnerReference{{APIVersion: "ceph.rook.io/v1", Kind: "CephCluster", Name: "rook-ceph", UID: "u"}}
	})
	require.NoError(t, admin.Create(t.Context(), ownedByRook))
	create := func(o client.Object) func() error {
		return func() error { return manager.Create(t.Context(), o) }
	}
	remove := func(o client.Object) func() error {
		return func() error { return manager.Delete(t.Context(), o) }
	}
	patch := func(o client.Object, text string) func() error {
		return func() error {
			return manager.Patch(t.Context(), o, client.RawPatch(types.MergePatchType, []byte(text)))
		}
	}
	endpoints := func(namespace string, change func(*corev1.ConfigMap)) func() error {
		return func() error {
			found := &corev1.ConfigMap{}
			require.NoError(t,
				manager.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: rook.MonEndpointsName}, found))
			change(found)
			return manager.Update(t.Context(), found)
		}
	}
	managed := osdService("rook-ceph", "0", nil)
	require.NoError(t, manager.Create(t.Context(), managed))
	exported := serviceExport(named("rook-ceph", "rook-ceph-osd-0", v1alpha1.ManagedLabels()))
	require.NoError(t, manager.Create(t.Context(), exported))
	foreignEvent := event("rook-ceph", reason.Exported)
	foreignEvent.ReportingController = "other"
	dns := service(named("kube-system", "kube-dns", nil))
	kubernetes := service(named("default", "kubernetes", nil))
	for name, c := range map[string]struct {
		try     func() error
		message string
	}{
		"export a mgr without the label for mgrs": {
			create(serviceExport(named("rook-ceph", "rook-ceph-mgr-a", v1alpha1.ManagedLabels()))),
			"may only export in enabled namespaces",
		},
		"create an event in a disabled namespace": {
			create(event("off", reason.Exported)), "may only create events in enabled namespaces",
		},
		"change the selector of kube-dns": {
			patch(dns, `{"spec":{"selector":{"app":"evil"}}}`), "may only write Services in enabled namespaces",
		},
		"add an external IP to the Service of the API server": {
			patch(kubernetes, `{"spec":{"externalIPs":["192.0.2.1"]}}`),
			"may only write Services in enabled namespaces",
		},
		"delete kube-dns": {remove(dns), "may only write the Services of OSDs"},
		"create a ConfigMap in kube-system": {
			create(&corev1.ConfigMap{ObjectMeta: named("kube-system", "coredns-custom", nil)}),
			"may only write ConfigMaps in enabled namespaces",
		},
		"create another ConfigMap in an enabled namespace": {
			create(&corev1.ConfigMap{ObjectMeta: named("rook-ceph", "rook-config-override", nil)}),
			"may only create and update ConfigMap rook-ceph-mon-endpoints",
		},
		"create mon endpoints in a disabled namespace": {
			create(&corev1.ConfigMap{ObjectMeta: named("off", "rook-ceph-mon-endpoints", nil)}),
			"may only write ConfigMaps in enabled namespaces",
		},
		"change mon endpoints in a disabled namespace": {
			endpoints("off", func(c *corev1.ConfigMap) { c.Data = nil }),
			"may only write ConfigMaps in enabled namespaces",
		},
		"label the mon endpoints": {
			endpoints("rook-ceph", func(c *corev1.ConfigMap) { c.Labels["x"] = "y" }),
			"may not change labels, ownerReferences and finalizers",
		},
		"remove the labels of the mon endpoints": {
			endpoints("rook-ceph", func(c *corev1.ConfigMap) { c.Labels = nil }),
			"may not change labels, ownerReferences and finalizers",
		},
		"add a finalizer to the mon endpoints": {
			endpoints("rook-ceph", func(c *corev1.ConfigMap) { c.Finalizers = []string{"a.b/c"} }),
			"may not change labels, ownerReferences and finalizers",
		},
		"create the reload ConfigMap with data": {
			create(&corev1.ConfigMap{
				ObjectMeta: named("rook-ceph", v1alpha1.ReloadName, v1alpha1.ManagedLabels()),
				Data:       map[string]string{"a": "b"},
			}), "must be empty",
		},
		"make the mon endpoints immutable": {
			endpoints("rook-ceph", func(c *corev1.ConfigMap) { c.Immutable = new(true) }),
			"may only write the field data",
		},
		"annotate the mon endpoints": {
			endpoints("rook-ceph", func(c *corev1.ConfigMap) { c.Annotations = map[string]string{"a": "b"} }),
			"may not change the annotations",
		},
		"set another key of the mon endpoints": {
			endpoints("rook-ceph", func(c *corev1.ConfigMap) { c.Data["maxMonId"] = "9" }),
			"may only change the keys data and",
		},
		"put a text into the mon list": {
			endpoints("rook-ceph", func(c *corev1.ConfigMap) { c.Data["data"] += ",b=text" }), "as ID=IP:PORT",
		},
		"remove a mon": {
			endpoints("rook-ceph", func(c *corev1.ConfigMap) { c.Data["data"] = "b=10.96.0.1:6789" }),
			"may not remove one",
		},
		"put a text into the CSI configuration": {
			endpoints("rook-ceph", func(c *corev1.ConfigMap) { c.Data[rook.EndpointsCSIKey] = `[{"a":"b"}]` }),
			"may only change the addresses of mons",
		},
		"create the reload ConfigMap with a finalizer": {
			create(&corev1.ConfigMap{
				ObjectMeta: metav1.ObjectMeta{
					Namespace: "rook-ceph", Name: v1alpha1.ReloadName, Finalizers: []string{"a.b/c"},
				},
			}), "with the owner and the finalizer that Rook gives it",
		},
		"create a Service with a finalizer": {
			create(osdService("rook-ceph", "9", func(s *corev1.Service) { s.Finalizers = []string{"a.b/c"} })),
			"may not create Services with ownerReferences or finalizers",
		},
		"add a finalizer to a Service": {
			patch(managed, `{"metadata":{"finalizers":["a.b/c"]}}`), "may not change the finalizers of a Service",
		},
		"add an owner to a Service": {
			patch(managed, `{"metadata":{"ownerReferences":[{"apiVersion":"v1","kind":"Pod","name":"p","uid":"u"}]}}`),
			"or add an owner",
		},
		"add a finalizer to a ServiceExport": {
			patch(exported, `{"metadata":{"finalizers":["a.b/c"]}}`),
			"may not change the finalizers of a ServiceExport",
		},
		"set the spec of a ServiceExport": {
			patch(exported, `{"spec":{"exportedLabels":{"a":"b"}}}`), "may not set the spec",
		},
		"keep the traffic of a Service on its node": {
			patch(managed, `{"spec":{"internalTrafficPolicy":"Local"}}`), "may only set the selector and the ports",
		},
		"create a headless Service": {
			create(osdService("rook-ceph", "9", func(s *corev1.Service) { s.Spec.ClusterIP = corev1.ClusterIPNone })),
			"may only set the selector and the ports",
		},
		"create a Service that leads to another port": {
			create(osdService("rook-ceph", "9", func(s *corev1.Service) { s.Spec.Ports[0].TargetPort.IntVal = 22 })),
			"that lead to the same port",
		},
		"create an event of another controller": {create(foreignEvent), "may only write its own events"},
		"create the Service of a mon": {
			create(service(named("rook-ceph", "rook-ceph-mon-z", v1alpha1.ManagedLabels()))),
			"may only write the Services of OSDs",
		},
		"change the Service of a mon": {
			patch(service(named("rook-ceph", "rook-ceph-mon-a", nil)), `{"metadata":{"annotations":{"a":"b"}}}`),
			"may only write the Services of OSDs",
		},
		"delete the Service of a mon": {
			remove(service(named("rook-ceph", "rook-ceph-mon-a", nil))), "may only write the Services of OSDs",
		},
		"delete the Service of another owner": {
			remove(service(named("rook-ceph", "rook-ceph-osd-7", nil))), "may only write Services with the label",
		},
		"change the selector of a Service that is taken over": {
			patch(ownedByRook,
				`{"metadata":{"labels":{"app.kubernetes.io/managed-by":"rook-clusterset",`+
					`"rook-clusterset.io/managed":"true"}},"spec":{"selector":{"app":"evil"}}}`),
			"must select exactly this daemon",
		},
		"annotate a ServiceExport in a disabled namespace": {
			patch(serviceExport(named("off", "rook-ceph-osd-3", nil)), `{"metadata":{"annotations":{"a":"b"}}}`),
			"may only export in enabled namespaces",
		},
		"label the Service of another owner as managed": {
			patch(service(named("rook-ceph", "rook-ceph-osd-7", nil)),
				`{"metadata":{"labels":{"app.kubernetes.io/managed-by":"rook-clusterset",`+
					`"rook-clusterset.io/managed":"true"}}}`), "may only write Services with the label",
		},
		"create a Service in a disabled namespace": {
			create(osdService("off", "9", nil)), "may only write Services in enabled namespaces",
		},
		"create a Service without the label managed": {
			create(osdService("rook-ceph", "9", func(s *corev1.Service) { s.Labels = nil })),
			"may only write Services with the label",
		},
		"create a Service with an external IP": {
			create(osdService("rook-ceph", "9",
				func(s *corev1.Service) { s.Spec.ExternalIPs = []string{"192.0.2.1"} })), "neither externalIPs",
		},
		"create a Service of type NodePort": {
			create(osdService("rook-ceph", "9", func(s *corev1.Service) { s.Spec.Type = corev1.ServiceTypeNodePort })),
			"must have the type ClusterIP",
		},
		"create a Service of type ExternalName": {create(osdService("rook-ceph", "9", func(s *corev1.Service) {
			s.Spec.Type, s.Spec.ExternalName = corev1.ServiceTypeExternalName, "example.org"
		})), "must have the type ClusterIP"},
		"create a Service for other pods": {
			create(osdService("rook-ceph", "9", func(s *corev1.Service) {
				s.Spec.Selector = map[string]string{"app": "evil"}
			})), "must select exactly this daemon",
		},
		"create a Service for another OSD": {
			create(osdService("rook-ceph", "9", func(s *corev1.Service) { s.Spec.Selector["ceph-osd-id"] = "8" })),
			"must select exactly this daemon",
		},
		"create a Service without selector": {
			create(osdService("rook-ceph", "9", func(s *corev1.Service) { s.Spec.Selector = nil })),
			"must select exactly this daemon",
		},
		"create a Service with another port": {
			create(osdService("rook-ceph", "9", func(s *corev1.Service) { s.Spec.Ports[0].Port = 22 })),
			"may only have TCP ports from 1024",
		},
		"create a Service for an OSD with an ID that is too long": {
			create(osdService("rook-ceph", "12345678901", nil)), "may only write the Services of OSDs",
		},
		"change the selector of a managed Service": {
			patch(managed, `{"spec":{"selector":{"app":"evil"}}}`), "must select exactly this daemon",
		},
		"remove the label managed from a Service": {
			patch(managed, `{"metadata":{"labels":{"rook-clusterset.io/managed":null}}}`),
			"may only write Services with the label",
		},
		"export another Service": {
			create(serviceExport(named("rook-ceph", "rook-ceph-mgr-dashboard", v1alpha1.ManagedLabels()))),
			"may only export the Services of mons, OSDs, MDS daemons and mgrs",
		},
		"export in a disabled namespace": {
			create(serviceExport(named("off", "rook-ceph-mon-a", v1alpha1.ManagedLabels()))),
			"may only export in enabled namespaces",
		},
		"export without the label managed": {
			create(serviceExport(named("rook-ceph", "rook-ceph-mon-a", nil))),
			"may only write ServiceExports with the label",
		},
		"export with an owner": {
			create(serviceExport(metav1.ObjectMeta{
				Namespace: "rook-ceph", Name: "rook-ceph-mon-a", Labels: v1alpha1.ManagedLabels(),
				OwnerReferences: []metav1.OwnerReference{{APIVersion: "v1", Kind: "Pod", Name: "p", UID: "u"}},
			})), "may not create ServiceExports with ownerReferences",
		},
		"change the ServiceExport of another owner": {
			patch(serviceExport(named("rook-ceph", "rook-ceph-mon-b", nil)), `{"metadata":{"annotations":{"a":"b"}}}`),
			"may only write ServiceExports with the label",
		},
		"delete the ServiceExport of another owner": {
			remove(serviceExport(named("rook-ceph", "rook-ceph-mon-b", nil))),
			"may only write ServiceExports with the label",
		},
	} {
		t.Run(name, func(t *testing.T) {
			err := c.try()
			require.True(t, apierrors.IsInvalid(err), "%v", err)
			require.ErrorContains(t, err, "ValidatingAdmissionPolicy 'rook-clusterset-")
			require.ErrorContains(t, err, c.message)
		})
	}
}
