package drtest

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
var protectors = map[string]func(*world) func(){
	"agent":   func(w *world) func() { return w.startAgents().settle },
	"command": func(w *world) func() { return func() { w.command().must(runProtect) } },
}

// withHistory protects the PVCs db and old. Afterwards, db gets a label, and old is deleted.
func (w *world) withHistory(protector string) {
	update := protectors[protector](w.withVolumes("db", "old"))
	update()
	w.east.label("db", "role", "primary")
	w.east.deleteClaim("old")
	update()
	time.Sleep(3 * time.Hour)
	update()
}

func (s *site) stored() storedSite {
	s.t.Helper()
	volumes, claims := &corev1.PersistentVolumeList{}, &corev1.PersistentVolumeClaimList{}
	require.NoError(s.t, s.admin.List(s.t.Context(), volumes))
	require.NoError(s.t, s.admin.List(s.t.Context(), claims))
	stored := storedSite{Volumes: volumes.Items, Claims: claims.Items, Images: map[string]storedImage{}}
	model := s.ceph.(*modelSite)
	model.edit(func() {
		stored.Omaps = model.omaps
		for name, image := range model.images {
			stored.Images[name] = storedImage{image.Mirroring.GlobalID, image.metadata}
		}
	})
	return stored
}

// restore replaces everything that the current code has written. Only Ceph's own state stays.
func (s *site) restore(stored storedSite) {
	s.t.Helper()
	require.NoError(s.t, s.admin.DeleteAllOf(s.t.Context(), &corev1.PersistentVolume{}))
	require.NoError(s.t, s.admin.DeleteAllOf(s.t.Context(), claimNamed(""), client.InNamespace("shop")))
	for _, volume := range stored.Volumes {
		volume.ResourceVersion = ""
		s.add(&volume)
	}
	for _, claim := range stored.Claims {
		claim.ResourceVersion = ""
		s.add(&claim)
	}
	model := s.ceph.(*modelSite)
	model.omaps = stored.Omaps
	for name, image := range stored.Images {
		model.images[name].Mirroring.GlobalID, model.images[name].metadata = image.GlobalID, image.Metadata
	}
}

func TestThisReleaseIsRecorded(t *testing.T) {
	version, err := os.ReadFile("../../VERSION")
	require.NoError(t, err)
	for protector := range protectors {
		file := filepath.Join("testdata", "releases", strings.TrimSpace(string(version))+"_"+protector+".yaml")
		if *recordsRelease {
			withModel(t, func(t *testing.T, w *world) {
				w.withHistory(protector)
				text, err := yaml.Marshal(map[string]storedSite{"east": w.east.stored(), "west": w.west.stored()})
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
		for kind, failOver := range map[string]func(*world) string{
			"planned": func(w *world) string { return w.command().withReleased(failover.LeaveReleased).must(toWest) },
			"forced":  func(w *world) string { w.disaster(); return w.command().must(forceWest) },
			"forced, after west has lost the PV and the PVC": func(w *world) string {
				w.disaster()
				w.west.deleteClaim("db")
				w.west.remove(volumeNamed("db"))
				return w.command().must(forceWest)
			},
		} {
			t.Run(name+", "+kind, func(t *testing.T) {
				withModel(t, func(t *testing.T, w *world) {
					w.withHistory(protector)
					var stored map[string]storedSite
					require.NoError(t, yaml.UnmarshalStrict(text, &stored))
					w.model.edit(func() {
						w.east.restore(stored["east"])
						w.west.restore(stored["west"])
					})

					require.Contains(t, failOver(w), "old: skipped: it is released")
					w.west.requireUsable("db", w.east.read("db"))
					require.Equal(t, []string{"db"}, w.west.claimsWith("role", "primary"))
					require.False(t, w.west.isMountable("old"))
				})
			})
		}
	}
}
