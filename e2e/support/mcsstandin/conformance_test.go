package mcsstandin

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	mcsv1alpha1 "sigs.k8s.io/mcs-api/pkg/apis/v1alpha1"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

// scenario repeats the actions that led to a recorded set.
type scenario struct {
	t        *testing.T
	recorded set
	client   client.Client
	options  Options
	standin  *Standin
}

func newScenario(t *testing.T, cfg *rest.Config, c client.Client, recorded set) *scenario {
	t.Helper()
	s := &scenario{
		t: t, recorded: recorded, client: c,
		options: Options{Config: cfg, EmptyReasons: true, StaleImports: true, Peers: []Peer{}},
	}
	for _, o := range recorded {
		if o.GetKind() == "Submariner" {
			s.options.ClusterID = text(o, "spec", "clusterID")
			s.options.NoGlobalnet = text(o, "spec", "globalCIDR") == ""
		}
		s.options.Broker = s.options.Broker || o.GetNamespace() == BrokerNamespace
	}
	for _, o := range recorded {
		if o.GetKind() != "Endpoint" {
			continue
		}
		subnets, _, _ := unstructured.NestedStringSlice(o.Object, "spec", "subnets")
		if id := text(o, "spec", "cluster_id"); id != s.options.ClusterID {
			s.options.Peers = append(s.options.Peers,
				Peer{ClusterID: id, GlobalCIDR: netip.MustParsePrefix(subnets[0])})
		} else if len(subnets) == 1 {
			s.options.GlobalCIDR = netip.MustParsePrefix(subnets[0])
		}
	}
	return s
}

func text(o *unstructured.Unstructured, path ...string) string {
	value, _, _ := unstructured.NestedString(o.Object, path...)
	return value
}

func (s *scenario) run(ctx context.Context) {
	if s.options.NoGlobalnet && s.options.GlobalCIDR.IsValid() {
		// Globalnet was enabled earlier, and the gateway kept its address.
		first := s.options
		first.NoGlobalnet = false
		firstCtx, end := context.WithCancel(ctx)
		before, err := Start(firstCtx, first)
		require.NoError(s.t, err)
		end()
		before.Wait()
	}
	var err error
	s.standin, err = Start(ctx, s.options)
	require.NoError(s.t, err)
	for _, o := range s.recorded {
		if o.GetKind() == "GlobalIngressIP" && reasonOf(o, "Allocated") == "IPPoolAllocationFailed" {
			s.standin.SetFault(o.GetNamespace(), o.GetName(), Fault{NoAllocation: true})
		}
	}
	for _, kind := range []string{"Service", "EndpointSlice", "ServiceExport"} {
		for _, o := range s.recorded {
			if o.GetKind() == kind && o.GetLabels()[ExportedServiceLabel] == "" &&
				o.GetLabels()[sliceManagerLabel] != SliceManager {
				s.create(ctx, o.DeepCopy())
			}
		}
	}
	require.Eventually(s.t, func() bool {
		return !slices.ContainsFunc(s.stored(), func(o *unstructured.Unstructured) bool {
			return o.GetKind() == "ServiceExport" && reasonOf(o, "Valid") == "absent"
		})
	}, process.HangTimeout, 20*time.Millisecond, "all exports have the condition Valid")
	s.injectFaults(ctx)
}

func (s *scenario) create(ctx context.Context, o *unstructured.Unstructured) {
	unstructured.RemoveNestedField(o.Object, "status")
	if o.GetKind() == "EndpointSlice" {
		// Kubernetes deletes EndpointSlices with its own labels.
		o.SetLabels(map[string]string{discoveryv1.LabelServiceName: o.GetLabels()[discoveryv1.LabelServiceName]})
	}
	if o.GetKind() == "Service" {
		if text(o, "spec", "clusterIP") != corev1.ClusterIPNone {
			unstructured.RemoveNestedField(o.Object, "spec", "clusterIP")
		}
		require.NoError(s.t, unstructured.SetNestedField(o.Object, "ClusterIP", "spec", "type"))
	}
	namespace := object(corev1.SchemeGroupVersion.WithKind("Namespace"), "", o.GetNamespace())
	require.NoError(s.t, client.IgnoreAlreadyExists(s.client.Create(ctx, namespace)))
	if o.GetKind() == "ServiceExport" {
		for _, aggregated := range s.recorded {
			if aggregated.GetKind() == "ServiceImport" &&
				client.ObjectKeyFromObject(aggregated) == client.ObjectKeyFromObject(o) {
				s.exportAtPeers(aggregated)
			}
		}
	}
	require.NoError(s.t, s.client.Create(ctx, o))
}

// exportAtPeers exports the Service in the peers that the recording contains.
func (s *scenario) exportAtPeers(aggregated *unstructured.Unstructured) {
	clusters, _, _ := unstructured.NestedSlice(aggregated.Object, "status", "clusters")
	for _, c := range clusters {
		if id, _ := c.(map[string]any)["cluster"].(string); id != s.options.ClusterID {
			_, err := s.standin.ExportAtPeer(aggregated.GetNamespace(), aggregated.GetName(), id)
			require.NoError(s.t, err)
		}
	}
}

// injectFaults repeats the faults that happened after the exports.
func (s *scenario) injectFaults(ctx context.Context) {
	for _, o := range s.recorded {
		switch o.GetKind() {
		case "Service":
			if kind := text(o, "spec", "type"); kind != "ClusterIP" && o.GetLabels()[ExportedServiceLabel] == "" {
				change := fmt.Appendf(nil, `{"spec":{"type":%q}}`, kind)
				require.NoError(s.t,
					s.client.Patch(ctx, o.DeepCopy(), client.RawPatch("application/merge-patch+json", change)))
			}
		case "ServiceImport":
			ips, _, _ := unstructured.NestedStringSlice(o.Object, "spec", "ips")
			if o.GetNamespace() == OperatorNamespace && slices.Contains(ips, "ANOTHER-GLOBAL-IP") {
				s.standin.Reallocate(o.GetLabels()[sourceNamespaceLabel], o.GetLabels()[serviceNameLabel])
			}
		case "GlobalIngressIP":
			if reasonOf(o, "Allocated") == "ReserveAllocatedIPsFailed" {
				s.standin.RestartGlobalnet(time.Hour)
			}
		case "ServiceExport":
			if reasonOf(o, "Valid") == noAddressYet.Reason {
				s.standin.RestartLighthouse(time.Hour)
			}
		}
	}
}

// reasonOf returns the reason of a condition, "none" or "absent".
func reasonOf(o *unstructured.Unstructured, kind string) string {
	if c := meta.FindStatusCondition(conditionsOf(o), kind); c != nil {
		return cmp.Or(c.Reason, "none")
	}
	return "absent"
}

// stored returns the current objects of all recorded kinds.
func (s *scenario) stored() set {
	var now set
	for _, o := range s.recorded {
		kind := o.GroupVersionKind()
		if slices.ContainsFunc(now, func(o *unstructured.Unstructured) bool { return o.GroupVersionKind() == kind }) {
			continue
		}
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(kind)
		require.NoError(s.t, s.client.List(s.t.Context(), list))
		for i := range list.Items {
			now = append(now, &list.Items[i])
		}
	}
	return now
}

// lines returns a line for each field of each object.
func lines(objects set) sets.Set[string] {
	all := sets.New[string]()
	var flatten func(string, any)
	flatten = func(path string, value any) {
		switch v := value.(type) {
		case map[string]any:
			for name, inner := range v {
				flatten(path+"."+name, inner)
			}
		case []any:
			all.Insert(fmt.Sprintf("%s: %d", path, len(v)))
			for i, inner := range v {
				flatten(fmt.Sprintf("%s[%d]", path, i), inner)
			}
		default:
			text, _ := json.Marshal(v)
			all.Insert(path + ": " + string(text))
		}
	}
	for _, o := range objects {
		// These objects are inputs of the recording.
		if !strings.Contains(o.GetName(), podsPrefix) {
			flatten(title(o), o.Object)
		}
	}
	return all
}

func (s *scenario) cleanUp(ctx context.Context) {
	for _, o := range s.stored() {
		if o.GetKind() == "ServiceExport" {
			require.NoError(s.t, s.client.Delete(ctx, o))
		}
	}
	require.Eventually(s.t, func() bool {
		imports := &mcsv1alpha1.ServiceImportList{}
		require.NoError(s.t, s.client.List(ctx, imports))
		return len(imports.Items) == 0 && !slices.ContainsFunc(s.stored(), func(o *unstructured.Unstructured) bool {
			return o.GetKind() == "GlobalIngressIP" || o.GetLabels()[sliceManagerLabel] == SliceManager
		})
	}, process.HangTimeout, 20*time.Millisecond, "the objects of the exports are deleted")
	for _, o := range s.stored() {
		if o.GetNamespace() != corev1.NamespaceDefault {
			require.NoError(s.t, client.IgnoreNotFound(s.client.Delete(ctx, o)), title(o))
		}
	}
}

// compareWithRecordings compares all objects with those of the real Submariner, after the same actions. No difference
// is allowed.
func compareWithRecordings(t *testing.T, cfg *rest.Config, c client.Client) {
	for name, recorded := range readSets(t) {
		t.Run(name, func(t *testing.T) {
			ctx, end := context.WithCancel(t.Context())
			s := newScenario(t, cfg, c, recorded)
			defer func() {
				s.cleanUp(t.Context())
				end()
				s.standin.Wait()
			}()
			s.run(ctx)
			require.EventuallyWithT(t, func(t *assert.CollectT) {
				wanted, written := lines(s.recorded), lines(s.stored().reduced())
				assert.Empty(t, sets.List(wanted.Difference(written)), "only in the recording of Submariner")
				assert.Empty(t, sets.List(written.Difference(wanted)), "not in the recording of Submariner")
			}, process.HangTimeout, 50*time.Millisecond)
		})
	}
}

func TestObjectsMatchTheRecordings(t *testing.T) {
	if testing.Short() {
		t.Skip("starts an API server")
	}
	environment, err := controlplane.NewEnvironment(t.Context())
	require.NoError(t, err)
	cfg, err := environment.Start()
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, environment.Stop()) })
	require.NoError(t, Install(cfg, V1Alpha1Only))
	c, err := client.New(cfg, client.Options{Scheme: newScheme()})
	require.NoError(t, err)
	compareWithRecordings(t, cfg, c)

	t.Run("with the CRDs of mcs-api 0.5, an export is never Valid", func(t *testing.T) {
		require.NoError(t, InstallMCS(cfg, V1Beta1))
		s, err := Start(t.Context(), Options{Config: cfg, EmptyReasons: true})
		require.NoError(t, err)
		namespace := &corev1.Namespace{Name: monA.Namespace}
		require.NoError(t, client.IgnoreAlreadyExists(c.Create(t.Context(), namespace)))
		exported := service("")
		exported.Spec.ClusterIP = ""
		require.NoError(t, c.Create(t.Context(), exported))
		require.NoError(t, c.Create(t.Context(), export("")))
		imported := &mcsv1alpha1.ServiceImport{}
		require.Eventually(t, func() bool { return c.Get(t.Context(), importKey, imported) == nil },
			process.HangTimeout, 10*time.Millisecond)
		_, ok := s.GlobalIP(monA.Namespace, monA.Name)
		require.True(t, ok)
		stored := export("")
		require.NoError(t, c.Get(t.Context(), monA, stored))
		require.False(t, meta.IsStatusConditionTrue(stored.Status.Conditions, "Valid"))
	})
}
