package agent_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// withNewClone gives east the ordinary volume "data", and "clone", which has just been restored from a snapshot.
func withNewClone(w *drtest.World) *drtest.World {
	w.T.Helper()
	w.WithVolumes("data", "clone").MakeClone("clone")
	recreateClaim(w.East, "clone", fromSnapshot)
	return w
}

func allowFlattening(s *drtest.Site) {
	s.EditNamespace(func(namespace *corev1.Namespace) {
		metav1.SetMetaDataAnnotation(&namespace.ObjectMeta, v1alpha1.FlattenClonesAnnotation, "true")
	})
}

// clonesInUse are the ways in which a new clone shows that it isn't a backup tool's.
var clonesInUse = map[string]func(*drtest.World){
	"the disk of a VM":                 func(w *drtest.World) { w.East.GiveToOperator("cdi-imported", "clone") },
	"in a pod with a protected volume": func(w *drtest.World) { w.RunPod("data", "clone") },
}

func TestCloneOfAnApplicationIsAProblemAtOnce(t *testing.T) {
	for name, use := range clonesInUse {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				use(withNewClone(w))
				require.ErrorContains(t, drtest.RunProtect(w.Command()), v1alpha1.FlattenClonesAnnotation)
				require.Equal(t, status.Unprotected, w.Command().Status()["clone"].State)
				a := w.StartAgents()
				a.Settle()
				require.Contains(t, drtest.Encode(a.OfEast.Status("clone").Problems), v1alpha1.FlattenClonesAnnotation)
				require.NotNil(t, w.East.Image("clone").Parent, "the namespace hasn't allowed flattening")

				w.Command().Must(drtest.ProtectFlattened)
				drtest.RequireData(t, w.East.Read("clone"), w.West.Read("clone"), "the copy of the clone")
			})
		})
	}
}

func TestAgentFlattensTheCloneOfAnApplicationAtOnce(t *testing.T) {
	t.Parallel()
	for name, use := range clonesInUse {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
				use(withNewClone(w))
				want, a := w.East.Read("clone"), w.StartAgents()
				allowFlattening(w.East)
				a.Await("clone", status.Protected)
				drtest.RequireData(t, want, w.East.Read("clone"), "the clone")
				drtest.RequireData(t, want, w.West.Read("clone"), "its copy")
			})
		})
	}
}

func TestAgentWaitsBeforeItFlattensWhatCouldBeABackupToolsClone(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := withNewClone(w).StartAgents()
		w.RunPod("clone")
		allowFlattening(w.East)
		a.Settle()
		require.Equal(t, status.NewClone, a.OfEast.Status("clone").State)
		require.NotNil(t, w.East.Image("clone").Parent)

		time.Sleep(volume.CloneGracePeriod)
		a.Await("clone", status.Protected)
		drtest.RequireData(t, w.East.Read("clone"), w.West.Read("clone"), "the copy of the clone")
	})
}

func TestAgentDoesNotFlattenIfThatCouldDoHarm(t *testing.T) {
	const faulty = "ceph version 19.2.0 (0a1b2c) squid (stable)"
	for name, c := range map[string]struct {
		change func(*drtest.Model)
		want   string
	}{
		"east has no room": {func(m *drtest.Model) { m.East.Available = 100 }, "in this cluster, but pool"},
		"west has no room": {func(m *drtest.Model) { m.West.Available = 100 }, "in the other cluster, but pool"},
		"a daemon has Ceph 19.2.0": {
			func(m *drtest.Model) { m.East.Versions = append([]string{faulty}, m.East.Versions...) },
			"Ceph 19.2.0 can corrupt",
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				a := withNewClone(w).StartAgents()
				a.Await("data", status.Protected)
				w.East.GiveToOperator("cdi-imported", "clone")
				allowFlattening(w.East)
				w.Model.Edit(func() { c.change(w.Model) })
				a.Settle()
				require.Contains(t, drtest.Encode(a.OfEast.Status("clone").Problems), c.want)
				require.NotNil(t, w.East.Image("clone").Parent)
			})
		})
	}
}

func TestProtectDoesNotFlattenWithAVersionThatCorruptsTheData(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		withNewClone(w)
		w.Model.Edit(func() { w.Model.East.Versions = []string{"ceph version 19.2.0 (0a1b2c) squid (stable)"} })
		require.ErrorContains(t, drtest.ProtectFlattened(w.Command("clone")), "Ceph 19.2.0 can corrupt")
		require.NotNil(t, w.East.Image("clone").Parent)
	})
}
