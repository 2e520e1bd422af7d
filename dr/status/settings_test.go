package status_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	plugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

const ours = "rook-clusterset.io/"

func printedStatus(w *drtest.World) string {
	var printed strings.Builder
	_ = plugin.PrintStatus(&printed, &output.Flags{}, "", w.Command().Everywhere().ReadStatus(0))
	return output.OneLine(printed.String())
}

func TestKeysWithoutEffectAreNamed(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		h := w.WithPoints("", "a")
		w.East.Annotate("a", ours+"snapshot-interval", "1d")
		w.East.Annotate("a", "example.com/protect", "true")
		require.NotContains(t, printedStatus(w), "no effect")

		for key := range strings.FieldsSeq("recovery-points consistency-group protect snapshot-intervall color") {
			w.East.Annotate("a", ours+key, "false")
		}
		w.East.Annotate("a", "rook-clusterset/protect", "false")
		w.East.Label("a", ours+"snapshot-interval", "1m")
		w.West.EditVolume("a", func(pv *corev1.PersistentVolume) {
			metav1.SetMetaDataLabel(&pv.ObjectMeta, ours+"protect", "false")
		})
		w.West.EditNamespace(func(n *corev1.Namespace) {
			metav1.SetMetaDataLabel(&n.ObjectMeta, ours+"recovery-points", "hold")
		})
		h.Settle()
		printed := printedStatus(w)
		for _, want := range []string{
			`recovery-points" of its PVC in east has no effect there. Move it to the annotations of the standby`,
			`consistency-group" of its PVC in east has no effect there. Move it to the annotations of the namespace`,
			`io/protect" of its PVC in east has no effect. Move it to the labels`,
			`snapshot-interval" of its PVC in east has no effect. Move it to the annotations`,
			`snapshot-intervall" of its PVC in east has no effect, because there is no such key. Replace it with the ` +
				`annotation rook-clusterset.io/snapshot-interval on the PVC`,
			`color" of its PVC in east has no effect, because a PVC has no such setting. Remove it`,
			`"rook-clusterset/protect" of its PVC in east has no effect`,
			`protect" of its PersistentVolume in west has no effect there. Move it to the labels of the PVC`,
			`recovery-points" of namespace shop in west has no effect. Move it to the annotations`,
		} {
			assert.Contains(t, printed, want)
		}
		assert.Equal(t, 9, strings.Count(printed, "no effect"), printed)
	})
}

func TestMisplacedKeyIsNamedOnAPVCThatIsNotShown(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithVolumes("a", "b").Command("a").Must(drtest.RunProtect)
		w.East.Add(&corev1.Namespace{Name: "shop", Labels: map[string]string{ours + "protect": "false"}})
		w.East.Annotate("b", ours+"protect", "true")
		require.Contains(t, printedStatus(w), `shop/b: the annotation "rook-clusterset.io/protect" of its PVC in east`)
	})
}

func TestKeysThatWeWriteAreNeverNamed(t *testing.T) {
	source, err := os.ReadFile("../../api/v1alpha1/labels.go")
	require.NoError(t, err)
	written := regexp.MustCompile(`// (\w+Annotation) on a (?:protected )?PersistentVolume`).FindAllSubmatch(source, -1)
	require.NotEmpty(t, written)
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a")
		for _, do := range []drtest.Action{drtest.ToWest, drtest.ToEast, drtest.ForceWest, drtest.DiscardEast} {
			w.Command().Must(do)
			require.NotContains(t, printedStatus(w), "no effect")
		}
		w.West.EditVolume("a", func(pv *corev1.PersistentVolume) {
			for _, constant := range written {
				key := regexp.MustCompile(`\t` + string(constant[1]) + ` += "(.*)"`).FindSubmatch(source)[1]
				if pv.Annotations[string(key)] == "" {
					pv.Annotations[string(key)] = ""
				}
			}
		})
		require.NotContains(t, printedStatus(w), "no effect")
	})
}

func TestPeriodBelowTheSnapshotIntervalIsNamed(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithVolumes("a", "b").Command().Must(drtest.ProtectEvery("5m"))
		w.West.Add(&corev1.Namespace{Name: "shop"})
		w.West.AskForPoints("24x1h,7x1d,3x5m")
		require.NotContains(t, printedStatus(w), "shorter period")
		w.West.AskForPoints("24x1h,7x1d,12x1m")
		printed := printedStatus(w)
		require.Equal(t, 1, strings.Count(printed, "shorter period"), printed)
		require.Contains(t, printed, "The item 12x1m in the annotation rook-clusterset.io/recovery-points of "+
			"namespace shop in west")
		require.Contains(t, printed, "write 12x30d if you mean months")
	})
}
