package drtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// withNewClone gives east the ordinary volume "data", and "clone", which has just been restored from a snapshot.
func (w *world) withNewClone() *world {
	w.t.Helper()
	w.withVolumes("data", "clone").makeClone("clone")
	w.east.recreateClaim("clone", fromSnapshot)
	return w
}

func (s *site) allowFlattening() {
	s.editNamespace(func(namespace *corev1.Namespace) {
		metav1.SetMetaDataAnnotation(&namespace.ObjectMeta, v1alpha1.FlattenClonesAnnotation, "true")
	})
}

// clonesInUse are the ways in which a new clone shows that it isn't a backup tool's.
var clonesInUse = map[string]func(*world){
	"the disk of a VM":                 func(w *world) { w.east.giveToOperator("cdi-imported", "clone") },
	"in a pod with a protected volume": func(w *world) { w.runPod("data", "clone") },
}

func TestCloneOfAnApplicationIsAProblemAtOnce(t *testing.T) {
	for name, use := range clonesInUse {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				use(w.withNewClone())
				require.ErrorContains(t, runProtect(w.command()), v1alpha1.FlattenClonesAnnotation)
				require.Equal(t, status.Unprotected, w.command().status()["clone"].State)
				a := w.startAgents()
				a.settle()
				require.Contains(t, encode(a.ofEast.status("clone").Problems), v1alpha1.FlattenClonesAnnotation)
				require.NotNil(t, w.east.image("clone").Parent, "the namespace hasn't allowed flattening")

				w.command().must(protectFlattened)
				requireData(t, w.east.read("clone"), w.west.read("clone"), "the copy of the clone")
			})
		})
	}
}

func TestAgentFlattensTheCloneOfAnApplicationAtOnce(t *testing.T) {
	t.Parallel()
	for name, use := range clonesInUse {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withEachCeph(t, func(t *testing.T, w *world) {
				use(w.withNewClone())
				want, a := w.east.read("clone"), w.startAgents()
				w.east.allowFlattening()
				a.await("clone", status.Protected)
				requireData(t, want, w.east.read("clone"), "the clone")
				requireData(t, want, w.west.read("clone"), "its copy")
			})
		})
	}
}

func TestAgentWaitsBeforeItFlattensWhatCouldBeABackupToolsClone(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.withNewClone().startAgents()
		w.runPod("clone")
		w.east.allowFlattening()
		a.settle()
		require.Equal(t, status.NewClone, a.ofEast.status("clone").State)
		require.NotNil(t, w.east.image("clone").Parent)

		time.Sleep(volume.CloneGracePeriod)
		a.await("clone", status.Protected)
		requireData(t, w.east.read("clone"), w.west.read("clone"), "the copy of the clone")
	})
}

func TestAgentDoesNotFlattenIfThatCouldDoHarm(t *testing.T) {
	const faulty = "ceph version 19.2.0 (0a1b2c) squid (stable)"
	for name, c := range map[string]struct {
		change func(*model)
		want   string
	}{
		"east has no room": {func(m *model) { m.east.available = 100 }, "in this cluster, but pool"},
		"west has no room": {func(m *model) { m.west.available = 100 }, "in the other cluster, but pool"},
		"a daemon has Ceph 19.2.0": {
			func(m *model) { m.east.versions = append([]string{faulty}, m.east.versions...) },
			"Ceph 19.2.0 can corrupt",
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				a := w.withNewClone().startAgents()
				a.await("data", status.Protected)
				w.east.giveToOperator("cdi-imported", "clone")
				w.east.allowFlattening()
				w.model.edit(func() { c.change(w.model) })
				a.settle()
				require.Contains(t, encode(a.ofEast.status("clone").Problems), c.want)
				require.NotNil(t, w.east.image("clone").Parent)
			})
		})
	}
}

func TestProtectDoesNotFlattenWithAVersionThatCorruptsTheData(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withNewClone()
		w.model.edit(func() { w.model.east.versions = []string{"ceph version 19.2.0 (0a1b2c) squid (stable)"} })
		require.ErrorContains(t, protectFlattened(w.command("clone")), "Ceph 19.2.0 can corrupt")
		require.NotNil(t, w.east.image("clone").Parent)
	})
}
