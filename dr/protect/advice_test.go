package protect_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/exec"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/ending"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

func addStatefulSet(s *drtest.Site, whenScaled, whenDeleted appsv1.PersistentVolumeClaimRetentionPolicyType) {
	s.Add(&appsv1.StatefulSet{Namespace: "shop", Name: "db", Spec: appsv1.StatefulSetSpec{
		PersistentVolumeClaimRetentionPolicy: &appsv1.StatefulSetPersistentVolumeClaimRetentionPolicy{
			WhenScaled: whenScaled, WhenDeleted: whenDeleted,
		},
	}})
}

func TestAdviceToStopFirstSaysHowToKeepThePVCs(t *testing.T) {
	for want, prepare := range map[string]func(*drtest.World){
		"whenScaled to Retain": func(w *drtest.World) { addStatefulSet(w.East, "Delete", "Retain") },
		"must not be deleted":  func(w *drtest.World) { addStatefulSet(w.East, "Retain", "Delete") },
		"its ephemeral volumes": func(w *drtest.World) {
			pod := drtest.Get(w.East, &corev1.Pod{Namespace: "shop", Name: "app"})
			pod.Spec.Volumes = append(pod.Spec.Volumes,
				corev1.Volume{Name: "scratch", Ephemeral: &corev1.EphemeralVolumeSource{}})
			require.NoError(w.T, w.East.Admin.Update(w.T.Context(), pod))
		},
	} {
		t.Run(want, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				attachment := attach(w.WithVolumes("a"), "a")
				prepare(w)
				require.Regexp(t, want+".*scale StatefulSet db to 0", w.Command().Must(drtest.RunProtect))
				require.Regexp(t, want+".*stop the application", drtest.ToWest(w.Command()))
				waiting := w.Command().StopWhenAsked(func() {
					w.East.Remove(attachment, &corev1.Pod{Namespace: "shop", Name: "app"})
				})
				require.Regexp(t, "(?s)"+want+".*You can stop the application", waiting.Must(drtest.ToWest))
			})
		})
	}
}

func TestAdviceToStopIsOnlyCautiousIfThePolicyIsUnknown(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		attach(w.WithVolumes("a"), "a")
		addStatefulSet(w.East, "Retain", "Retain")
		a := w.StartAgents()
		a.Settle()
		require.Regexp(t, "may delete its PVCs.*scale StatefulSet db to 0", a.OfEast.Status("a").Problems)
		require.Contains(t, drtest.Encode(w.Command().Status()["a"].Problems), "without an error. Restart the")
	})
}

func TestAdviceAfterAFailoverKeepsThePVCs(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		pod := &corev1.Pod{
			Namespace: "shop", Name: "db-0", Status: corev1.PodStatus{Phase: corev1.PodPending},
			OwnerReferences: []metav1.OwnerReference{{Kind: "StatefulSet", Name: "db", Controller: new(true)}},
			Spec: corev1.PodSpec{NodeName: "n1", Volumes: []corev1.Volume{
				{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "data-db-0"}},
			}},
		}
		w.WithProtected("data-db-0").West.Add(pod)
		addStatefulSet(w.West, "Delete", "Retain")
		w.Disaster()
		c := w.Command()
		require.Regexp(t, "whenScaled to Retain.*scale StatefulSet db to 0", c.Must(drtest.ForceWest))
		const want = "persistentVolumeClaimRetentionPolicy is Retain.*stop the applications"
		require.Regexp(t, want, ending.Of(c.Options, c.Report, ending.Forced("east", "west")).Words)
		report := w.Command().ReadStatus(0)
		require.Regexp(t, want, report.Summarize(status.View{}, time.Now()).Next.Words)
	})
}

// summary returns all that volume status -A --verbose says.
func summary(w *drtest.World) string {
	report := w.Command().Everywhere().ReadStatus(0)
	return fmt.Sprint(report.Summarize(status.View{IsVerbose: true}, time.Now()))
}

func TestAdviceIsNotProtectWhileAClusterIsDown(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithVolumes("a").StartAgents().Await("a", status.Protected)
		w.West.EditVolume("a", func(pv *corev1.PersistentVolume) {
			pv.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimDelete
		})
		w.West.Provision("new", "new")
		require.Contains(t, summary(w), "can delete both images: run volume protect")
		w.Disaster()
		text := summary(w)
		require.Contains(t, text, "can delete both images. That can only be changed when east answers again")
		require.NotContains(t, text+w.Command().Must(drtest.ForceWest), "volume protect")
	})
}

func TestAdviceForANamespaceWithoutALabelIsTheLabel(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		text := summary(w.WithVolumes("a"))
		require.Contains(t, text, "give namespace shop the label "+v1alpha1.ProtectLabel+"=true in both clusters")
		require.NotContains(t, text, "volume protect")
	})
}

func TestVolumesThatOthersMirrorAreNotWithoutACopy(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithVolumes("plain", "orders", "ledger", "secret", "tenant")
		for _, name := range []string{"orders", "ledger", "secret"} {
			w.East.RBD("mirror image enable pool/%s snapshot", drtest.ImageOf(name))
			w.Mirror(w.East, w.West, name)
		}
		w.Model.Edit(func() {
			w.Model.East.Images[drtest.ImageOf("ledger")].Mirroring.Mode = "journal"
			w.Model.West.Images[drtest.ImageOf("ledger")].Mirroring.Mode = "journal"
		})
		w.East.EditVolume("secret",
			func(pv *corev1.PersistentVolume) { pv.Spec.CSI.VolumeAttributes["encrypted"] = "true" })
		w.East.EditVolume("tenant",
			func(pv *corev1.PersistentVolume) { pv.Spec.CSI.VolumeAttributes["radosNamespace"] = "tenant" })
		for _, name := range []string{"orders", "secret", "tenant"} {
			w.East.Apply(`{apiVersion: replication.storage.openshift.io/v1alpha1, kind: VolumeReplication,
  metadata: {name: ` + name + `, namespace: shop}, spec: {dataSource: {name: ` + name + `}}}`)
		}
		a := w.StartAgents()
		a.Await("plain", status.Protected)
		for claim, want := range map[string]string{
			"orders": "VolumeReplication orders", "secret": "VolumeReplication secret", "ledger": "with a journal",
		} {
			for _, s := range []status.Status{w.Command().Status()[claim], a.OfEast.Status(claim).Status} {
				require.Len(t, s.Problems, 1, claim)
				require.Contains(t, s.Problems[0], want)
			}
		}
		require.NotRegexp(t, "volume protect|no copy|without a copy", summary(w))
		require.ErrorContains(t, drtest.RunProtect(w.Command("ledger")), "with a journal")

		w.Disaster()
		out := w.Command().Must(drtest.ForceWest)
		require.NotContains(t, out, "no copy")
		for _, name := range []string{"orders", "secret"} {
			require.Contains(t, out, "west has a copy of its image pool/"+drtest.ImageOf(name)+
				", but VolumeReplication "+name+" manages it. Promote it through that object")
		}
		require.Contains(t, out, "VolumeReplication tenant manages it, so this command doesn't know")
		require.Contains(t, out, drtest.ImageOf("ledger")+", but that is mirrored with a journal")
	})
}

func TestAdviceIsNoFailoverIfCephRejectsTheToolbox(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		east := w.WithProtected("a").East.Cluster(nil)
		east.RBD = func(string) rbd.Caller {
			return func(context.Context, rbd.Request) (json.RawMessage, error) {
				return nil, exec.CodeExitError{Err: drtest.ErrDeclined, Code: rbd.Rejected}
			}
		}
		report, err := status.Read(t.Context(), w.Command().Options, east, w.West.Cluster(nil), 0)
		require.NoError(t, err)
		got := report.Summarize(status.View{}, time.Now())
		require.True(t, strings.HasPrefix(got.Verdict[0], "This command has no access to east"), got.Verdict)
		require.True(t, got.Next.IsZero(), got.Next)
	})
}
