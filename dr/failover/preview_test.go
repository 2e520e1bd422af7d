package failover_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/ending"
)

var waysBack = map[string]func(time.Time) drtest.Action{"restore": drtest.RestoreAsOf, "forced": drtest.ForceWestAsOf}

// withGap returns the time of the good points, and one that is three and a half minutes later.
func withGap(w *drtest.World) (point, asked time.Time) {
	h := w.WithPoints("9x1s", "a", "b")
	point = h.Advance("good")
	time.Sleep(5 * time.Minute)
	h.Advance("bad")
	h.Advance("worse")
	return point, point.Add(3*time.Minute + 30*time.Second)
}

func TestGoingBackCanBePreviewedWhileTheApplicationRuns(t *testing.T) {
	for name, goBack := range waysBack {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				point, asked := withGap(w)
				pod, present := w.RunPod("a"), w.East.Read("a")
				for _, name := range []string{"db-0", "db-1"} {
					w.East.Add(&corev1.Pod{
						Namespace: "shop", Name: name, Spec: pod.Spec,
						Status: corev1.PodStatus{Phase: corev1.PodRunning},
						OwnerReferences: []metav1.OwnerReference{
							{APIVersion: "apps/v1", Kind: "StatefulSet", Name: "db", UID: "1", Controller: new(true)},
						},
					})
				}
				dry := w.Command()
				dry.DryRun, dry.Options.Command = true, advice.Volume("restore", "--dry-run")
				output := dry.Must(goBack(asked))
				t.Log(output)
				require.Contains(t, output, "gets the data of the recovery point of "+point.Format(time.RFC3339))
				require.Contains(t, output, "in east use the volumes, and have to stop first: StatefulSet db, pod app.")
				require.Contains(t, output, "That includes up to 4 minutes of good data")
				require.Contains(t, ending.Of(dry.Options, dry.Report, nil).Words, "stop the application, and then run")
				require.Empty(t, dry.Written)
				drtest.RequireData(t, present, w.East.Read("a"), "after the dry run")

				require.ErrorContains(t, goBack(asked)(w.Command()), "stop the application first")
			})
		})
	}
}

func TestQuestionSaysHowMuchGoodDataIsLost(t *testing.T) {
	for name, goBack := range waysBack {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				_, asked := withGap(w)
				c := w.Command()
				c.Must(goBack(asked))
				require.Len(t, c.Questions, 1)
				require.Contains(t, c.Questions[0], "up to 4 minutes of good data: the point of a is from")
				require.Contains(t, c.Questions[0], asked.Format(time.RFC3339))
			})
		})
	}
}

func TestForcedFailoverSaysWhatIsLostIfThePeerStoppedWhenLastHeard(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		h := w.WithPoints("0", "a")
		h.Advance("last")
		time.Sleep(2 * time.Minute)
		heard := time.Now().UTC()
		h.OfWest.RunRound()
		w.Disaster()
		time.Sleep(5 * time.Hour)
		h.OfWest.RunRound()

		dry, c := w.Command(), w.Command()
		dry.DryRun = true
		preview := dry.Must(drtest.ForceWest)
		c.Must(drtest.ForceWest)
		for _, text := range []string{preview, strings.Join(c.Questions, "")} {
			require.Contains(t, text, "You lose up to 6 hours of writes")
			require.Contains(t, text, "If east stopped when it was last heard from, at "+heard.Format(time.RFC3339)+
				", the loss is about 3 minutes.")
		}
	})
}

func TestForcedWayBackCanBePreviewedWhereTheApplicationRuns(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		_, asked := withGap(w)
		w.Command().Must(drtest.ToWest)
		w.West.RunPod("a")
		w.West.Add(&storagev1.VolumeAttachment{Name: "left", Spec: storagev1.VolumeAttachmentSpec{
			NodeName: "n2",
			Source:   storagev1.VolumeAttachmentSource{PersistentVolumeName: new(drtest.VolumeNamed("b").Name)},
		}})
		dry := w.Command()
		dry.DryRun = true
		output := dry.Must(drtest.ForceWestAsOf(asked))
		require.Contains(t, output, "in west use the volumes, and have to stop first: pod ")
		require.Contains(t, output, "b: the command would wait, because node n2 in west still has it attached")
		require.Empty(t, dry.Written)
	})
}
