package failover_test

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
)

var recordsRelease = flag.Bool("record-release", false, "store what this release writes in testdata/releases")

// storedSite is everything that a release has written in one cluster.
type storedSite struct {
	Volumes []corev1.PersistentVolume      `json:"volumes"`
	Claims  []corev1.PersistentVolumeClaim `json:"claims"`
	Images  map[string]storedImage         `json:"images"`
	Omaps   map[string]map[string]string   `json:"omaps"`
}

type storedImage struct {
	GlobalID string            `json:"globalID"`
	Metadata map[string]string `json:"metadata"`
}

// protectors are the ways to protect volumes. Each returns a function that brings the peer up to date.
var protectors = map[string]func(*drtest.World) func(){
	"agent":   func(w *drtest.World) func() { return w.StartAgents().Settle },
	"command": func(w *drtest.World) func() { return func() { w.Command().Must(drtest.RunProtect) } },
}

// withHistory protects the PVCs db and old. Afterwards, db gets a label, and old is deleted.
func withHistory(w *drtest.World, protector string) {
	update := protectors[protector](w.WithVolumes("db", "old"))
	update()
	w.East.Label("db", "role", "primary")
	w.East.DeleteClaim("old")
	update()
	time.Sleep(3 * time.Hour)
	update()
}

func stored(s *drtest.Site) storedSite {
	s.T.Helper()
	volumes, claims := &corev1.PersistentVolumeList{}, &corev1.PersistentVolumeClaimList{}
	require.NoError(s.T, s.Admin.List(s.T.Context(), volumes))
	require.NoError(s.T, s.Admin.List(s.T.Context(), claims))
	stored := storedSite{Volumes: volumes.Items, Claims: claims.Items, Images: map[string]storedImage{}}
	model := s.Ceph.(*drtest.ModelSite)
	model.Edit(func() {
		stored.Omaps = model.Omaps
		for name, image := range model.Images {
			stored.Images[name] = storedImage{image.Mirroring.GlobalID, image.Metadata}
		}
	})
	return stored
}

// restore replaces everything that the current code has written. Only Ceph's own state stays.
func restore(s *drtest.Site, stored storedSite) {
	s.T.Helper()
	require.NoError(s.T, s.Admin.DeleteAllOf(s.T.Context(), &corev1.PersistentVolume{}))
	require.NoError(s.T, s.Admin.DeleteAllOf(s.T.Context(), drtest.ClaimNamed(""), client.InNamespace("shop")))
	for _, volume := range stored.Volumes {
		volume.ResourceVersion = ""
		s.Add(&volume)
	}
	for _, claim := range stored.Claims {
		claim.ResourceVersion = ""
		s.Add(&claim)
	}
	model := s.Ceph.(*drtest.ModelSite)
	model.Omaps = stored.Omaps
	for name, image := range stored.Images {
		model.Images[name].Mirroring.GlobalID, model.Images[name].Metadata = image.GlobalID, image.Metadata
	}
}

func TestThisReleaseIsRecorded(t *testing.T) {
	version, err := os.ReadFile("../../VERSION")
	require.NoError(t, err)
	for protector := range protectors {
		file := filepath.Join("testdata", "releases", strings.TrimSpace(string(version))+"_"+protector+".yaml")
		if *recordsRelease {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				withHistory(w, protector)
				text, err := yaml.Marshal(map[string]storedSite{"east": stored(w.East), "west": stored(w.West)})
				require.NoError(t, err)
				require.NoError(t, os.WriteFile(file, text, 0o600))
			})
		}
		require.FileExists(t, file, "run this test with -record-release")
	}
}

// The files of a published release never change. If this test fails, fix the code.
func TestFailoverOfWhatAnEarlierReleaseHasProtected(t *testing.T) {
	files, err := filepath.Glob("testdata/releases/*.yaml")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		name := strings.TrimSuffix(filepath.Base(file), ".yaml")
		_, protector, _ := strings.Cut(name, "_")
		for kind, failOver := range map[string]func(*drtest.World) string{
			"planned": func(w *drtest.World) string {
				return w.Command().WithReleased(failover.LeaveReleased).Must(drtest.ToWest)
			},
			"forced": func(w *drtest.World) string { w.Disaster(); return w.Command().Must(drtest.ForceWest) },
			"forced, after west has lost the PV and the PVC": func(w *drtest.World) string {
				w.Disaster()
				w.West.DeleteClaim("db")
				w.West.Remove(drtest.VolumeNamed("db"))
				return w.Command().Must(drtest.ForceWest)
			},
		} {
			t.Run(name+", "+kind, func(t *testing.T) {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					withHistory(w, protector)
					var stored map[string]storedSite
					require.NoError(t, yaml.UnmarshalStrict(text, &stored))
					w.Model.Edit(func() {
						restore(w.East, stored["east"])
						restore(w.West, stored["west"])
					})

					require.Contains(t, failOver(w), "old: skipped: it is released")
					w.West.RequireUsable("db", w.East.Read("db"))
					require.Equal(t, []string{"db"}, w.West.ClaimsWith("role", "primary"))
					require.False(t, w.West.IsMountable("old"))
				})
			})
		}
	}
}
