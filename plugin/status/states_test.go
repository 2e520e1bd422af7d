package status

import (
	"cmp"
	"encoding/json"
	"net/netip"
	"os"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	leader "github.com/rook-clusterset/rook-clusterset/exporter/status"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
	"github.com/rook-clusterset/rook-clusterset/webhook/advertise"
)

const (
	globalIP  = plugintest.GlobalIP
	clusterIP = plugintest.ClusterIP
)

const nodeIP = "192.168.0.1"

// metric returns the state of the daemon in the metrics.
func metric(t *testing.T, c client.Client) string {
	t.Helper()
	registry := prometheus.NewRegistry()
	v := fixture.View(view.Readers{Cached: c, Live: c}, kube.Discovered{Mapper: c.RESTMapper()})
	require.NoError(t, registry.Register(leader.States{View: v}))
	families, err := registry.Gather()
	require.NoError(t, err)
	for _, family := range families {
		if family.GetName() != "rook_clusterset_daemon_state" {
			continue
		}
		require.Len(t, family.GetMetric(), 1)
		for _, label := range family.GetMetric()[0].GetLabel() {
			if label.GetName() == "state" {
				return label.GetValue()
			}
		}
	}
	return ""
}

// monWith returns the objects of a mon, for tests that set all of their fields.
func monWith(export *inventory.Export, valid, advertised, listed string) plugintest.Mon {
	return plugintest.Mon{Export: export, Valid: valid, Advertised: advertised, Listed: listed}
}

func TestStatusAndMetricsHaveTheSameState(t *testing.T) {
	for want, d := range map[reason.Code]plugintest.Mon{
		reason.OK:            monWith(plugintest.Exported(nil), "True", globalIP, globalIP),
		reason.EndpointWrong: monWith(plugintest.Exported(nil), "True", globalIP, clusterIP),
		reason.NotAdvertised: monWith(plugintest.Exported(nil), "True", "none", globalIP),
		reason.NoDeployment:  monWith(plugintest.Exported(nil), "True", "", globalIP),
		reason.ExportMissing: monWith(nil, "", clusterIP, clusterIP),
		reason.ExportNotValid: monWith(
			plugintest.Exported(func(e *inventory.Export) { e.GlobalIP = netip.Addr{} }), "False", "", clusterIP),
		reason.AddressUnknown: monWith(
			plugintest.Exported(func(e *inventory.Export) { e.GlobalIP = netip.Addr{} }), "True", "", clusterIP),
		reason.SourcesDisagree: monWith(
			plugintest.Exported(func(e *inventory.Export) {
				e.GlobalIP, e.Refused = netip.Addr{}, reason.SourcesDisagree
			}),
			"True", "", clusterIP),
		reason.AddressDrifted: monWith(
			plugintest.Exported(func(e *inventory.Export) { e.GlobalIP = netip.MustParseAddr("242.0.0.99") }),
			"True", globalIP, globalIP),
		reason.UsedByAnother: monWith(
			plugintest.Exported(func(e *inventory.Export) {
				e.Refused, e.RefusedDetail = reason.UsedByAnother, "242.0.0.99"
			}),
			"True", globalIP, globalIP),
	} {
		t.Run(string(want), func(t *testing.T) {
			c := d.Stored(t)
			form := statusOf(t, c, "")
			rows := form.Daemons
			require.Equal(t, want == reason.AddressDrifted, len(form.Problems) > 0, "a single mon is the quorum")
			require.Len(t, rows, 1)
			require.Equal(t, string(want), rows[0].State)
			require.Equal(t, string(want), metric(t, c))
			require.Equal(t, want == reason.OK, rows[0].Healthy)
			if want != reason.OK {
				require.Contains(t, rows[0].Message, want.Sentence())
			}
		})
	}
}

func TestStatusAndAdmissionAgreeInEveryState(t *testing.T) {
	requireSameAnswers(t, "mon-v1.20.6-recorded")
	requireSameAnswers(t, "osd-v1.20.6-node")
}

func requireSameAnswers(t *testing.T, golden string) {
	t.Helper()
	text, err := os.ReadFile("../../webhook/advertise/testdata/" + golden + ".in.yaml")
	require.NoError(t, err)
	fromRook := &appsv1.Deployment{}
	require.NoError(t, yaml.Unmarshal(text, fromRook))
	daemon, _ := rook.IdentifyManaged(fromRook)
	for _, state := range reason.With(reason.State) {
		if state == reason.WriteDenied || state == reason.HostNetwork || state == reason.MonMoving ||
			state == reason.AtClusterIP {
			// Admission learns these from its own write, the request and the namespace.
			continue
		}
		t.Run(daemon.Name()+" "+string(state), func(t *testing.T) {
			d := daemonIn(state, daemon.ID)
			d.Daemon.Type = daemon.Type
			row := statusRow(diagnosed(d)[0].Daemons[0])
			facts := advertise.Input{
				Daemon: daemon, New: fromRook, Cluster: &inventory.Cluster{Name: daemon.Cluster}, Export: d.Export,
				Listed: d.Listed,
			}
			if d.Address.IsValid() {
				facts.Stored = fromRook.DeepCopy()
				facts.Stored.Spec.Template.Spec = corev1.PodSpec{
					Containers: []corev1.Container{
						{Name: string(daemon.Type), Args: []string{"--public-addr=" + d.Address.String()}},
					},
				}
			}
			decision := advertise.Decide(facts)
			shown := cmp.Or(row.Deployment, row.GlobalIP)
			if shown == "" {
				require.Equal(t, admit.Hold, decision.Action)
				require.Equal(t, row.State, string(decision.Code), "both have the same reason")
				return
			}
			patch, err := json.Marshal(decision.Changes)
			require.NoError(t, err)
			require.Contains(t, string(patch), `"--public-addr=`+shown+`"`, "both have the same address")
		})
	}
}
