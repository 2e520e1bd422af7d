package advertise_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/e2e/patch"
	"github.com/rook-clusterset/rook-clusterset/internal/advertise"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

var update = flag.Bool("update", false, "write testdata/*.out.yaml anew")

func rewriteGolden(g fixture.Golden, d *appsv1.Deployment) reason.Code {
	if !strings.Contains(g.Name, "/") {
		return rewrite(d, g.IP)
	}
	decision := decide(advertise.Input{
		New: asked(d, "by-hand"), Stored: d,
		Cluster: &inventory.Cluster{Name: "rook-ceph", EnabledTypes: []rook.Type{rook.MDS}},
		Export:  fixture.ReadyExport(g.IP.String()),
		Image:   "registry.example.net/rook-clusterset:v1",
	})
	patch.MustApply(d, decision.Changes)
	return decision.Code
}

func TestRewriteMatchesTheGoldenFiles(t *testing.T) {
	for _, g := range append(fixture.Goldens(t), fixture.GoldensIn(t, "cephfs")...) {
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
