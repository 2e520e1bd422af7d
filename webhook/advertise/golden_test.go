package advertise_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/patch"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/webhook/advertise"
)

var update = flag.Bool("update", false, "write testdata/*.out.yaml anew")

// goldenImage is the image of rook-clusterset in the golden files.
const goldenImage = "registry.example.net/rook-clusterset:v1"

// recordedCluster returns the CephCluster of the recordings, with global IPs for MDS daemons and mgrs.
func recordedCluster() *inventory.Cluster {
	return &inventory.Cluster{
		Name: "my-cluster", RookVersion: "v1.20.6",
		Settings: settings.Namespace{Types: []rook.Type{rook.MDS, rook.Mgr}},
	}
}

func rewriteGolden(g fixture.Golden, d *appsv1.Deployment) reason.Code {
	if !strings.Contains(g.Name, "/") {
		return rewrite(d, g.IP)
	}
	decision := decide(advertise.Input{
		New: asked(d, "by-hand"), Stored: d, Cluster: recordedCluster(), Export: fixture.ReadyExport(g.IP.String()),
		Image: goldenImage,
	})
	patch.MustApply(d, decision.Changes)
	return decision.Code
}

func TestRewriteMatchesTheGoldenFiles(t *testing.T) {
	for _, g := range slices.Concat(fixture.Goldens(t), fixture.GoldensIn(t, "cephfs"), fixture.GoldensIn(t, "mgr")) {
		t.Run(g.Name, func(t *testing.T) {
			d := g.In.DeepCopy()
			code := rewriteGolden(g, d)
			require.True(t, code.Known(), code)

			file := filepath.Join("testdata", g.Name+".out.yaml")
			if *update {
				require.NoError(t, os.WriteFile(file, render(t, code, d), 0o600))
			}
			text, err := os.ReadFile(file)
			require.NoError(t, err)
			wantCode, body := fixture.Header(t, text, "# reason: ")
			require.Equal(t, reason.Code(wantCode), code)
			want := g.In
			if code == reason.Rewritten {
				want = &appsv1.Deployment{}
				require.NoError(t, yaml.UnmarshalStrict(body, want))
			} else {
				require.Empty(t, body)
			}
			require.Equal(t, want, d)
		})
	}
}

func render(t *testing.T, code reason.Code, d *appsv1.Deployment) []byte {
	t.Helper()
	text := fmt.Appendf(nil, "# reason: %s\n", code)
	if code != reason.Rewritten {
		return text
	}
	body, err := yaml.Marshal(d)
	require.NoError(t, err)
	return append(text, body...)
}

// The policy keep-addresses stored these updates while no replica of rook-clusterset ran. If the webhook stored another
// pod template, the daemon would restart at the next reconcile of Rook.
func TestRecordedUpdatesAreStoredAsByThePolicy(t *testing.T) {
	for name, created := range map[string]string{"mds-v1.20.6": "cephfs/v1.20.6", "mgr-v1.20.6": "mgr/v1.20.6"} {
		sent, stored := recordedUpdate(t, name+".sent"), recordedUpdate(t, name+".stored")
		ip, hasAddress := rook.Address(stored)
		require.True(t, hasAddress, name)
		export := fixture.ReadyExport(ip.String())
		// The MDS was created without resources, and the mgr without its sidecar.
		older := fixture.GoldenNamed(t, created).In
		older = admitted(advertise.Input{
			New: asked(older, "by-hand"), Stored: older, Cluster: recordedCluster(), Export: export, Image: goldenImage,
		})
		for what, in := range map[string]advertise.Input{
			"the pod is unchanged":                       {Stored: stored, Export: export},
			"the pod changes":                            {Stored: older, Export: export},
			"the pod changes while the export is absent": {Stored: older},
		} {
			t.Run(name+"/"+what, func(t *testing.T) {
				in.New, in.Cluster, in.Image = sent, recordedCluster(), "newer"
				after := admitted(in)
				// The API server sets these defaults after admission.
				for i := range after.Spec.Template.Spec.InitContainers {
					container := &after.Spec.Template.Spec.InitContainers[i]
					container.TerminationMessagePath = corev1.TerminationMessagePathDefault
					container.TerminationMessagePolicy = corev1.TerminationMessageReadFile
				}
				require.Equal(t, stored, after)
			})
		}
	}
}

func recordedUpdate(t *testing.T, name string) *appsv1.Deployment {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", "updates", name+".yaml"))
	require.NoError(t, err)
	d := &appsv1.Deployment{}
	require.NoError(t, yaml.UnmarshalStrict(text, d))
	return d
}

func TestRewrittenDaemonIsNotRewrittenAgain(t *testing.T) {
	rewritten := 0
	for _, g := range fixture.Goldens(t) {
		d := g.In.DeepCopy()
		if rewrite(d, g.IP) != reason.Rewritten {
			continue
		}
		rewritten++
		once := d.DeepCopy()
		require.Equal(t, reason.AlreadyRight, rewrite(d, g.IP), g.Name)
		require.Equal(t, once, d, g.Name)
		ip, ok := rook.Address(d)
		require.True(t, ok, g.Name)
		require.Equal(t, g.IP, ip, g.Name)
	}
	require.Greater(t, rewritten, 20)
}
