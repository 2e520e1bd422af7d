package rehearse_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rehearse"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
)

// withSite protects the PVCs, and returns data of each that hasn't been mirrored yet.
func withSite(w *drtest.World, claims ...string) map[string]drtest.Content {
	w.WithProtected(claims...)
	data := map[string]drtest.Content{}
	for _, claim := range claims {
		data[claim] = w.East.Write(drtest.ClaimNamed(claim).Name, "of "+claim)
	}
	return data
}

func requireCloned(w *drtest.World, data map[string]drtest.Content, claims ...string) {
	w.T.Helper()
	for _, claim := range claims {
		namespace, name, _ := strings.Cut(claim, "/")
		clone := w.West.RehearsedImage(rehearse.NamespaceFor(namespace) + "/" + name)
		drtest.RequireData(w.T, data[claim], w.West.ReadImage(clone), claim)
	}
}

func TestNamespacesOfRehearsalsAreValidAndDistinct(t *testing.T) {
	require.Equal(t, "shop-rehearsal", rehearse.NamespaceFor("shop"))
	sources := map[string]string{}
	for length := 30; length < 63; length++ {
		for _, source := range []string{strings.Repeat("a", length) + "b", strings.Repeat("a", length) + "c"} {
			name := rehearse.NamespaceFor(source)
			require.Empty(t, validation.IsDNS1123Label(name))
			require.NotContains(t, sources, name)
			sources[name] = source
		}
	}
}

func TestWholeSiteIsRehearsedAndEnded(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		claims, names := []string{strings.Repeat("x", 63) + "/long"}, []string{"long"}
		for i := range 24 {
			claims, names = append(claims, fmt.Sprintf("app%d/v%d", i/2, i)), append(names, fmt.Sprint("v", i))
		}
		data := withSite(w, claims...)
		dry := w.Command()
		dry.DryRun = true
		dry.Must(drtest.RehearseAll)
		require.Empty(t, dry.Written)

		output := w.Command().Must(drtest.RehearseAll)
		requireCloned(w, data, claims...)
		require.Contains(t, output, "ready, with 25 PVCs in 13 namespaces of west")
		require.Contains(t, output, rehearse.NamespaceFor(strings.Repeat("x", 63)))
		require.Contains(t, output, "end-rehearsal west -A")
		require.Less(t, strings.Count(output, "\n"), 40, output)
		require.Empty(t, drtest.LocksOf(w.East))

		declined := w.Command().Declining()
		require.ErrorIs(t, drtest.EndAllRehearsals(declined), drtest.ErrDeclined)
		require.Empty(t, declined.Written)
		require.Contains(t, w.Command().Must(drtest.EndAllRehearsals), "delete namespace app0-rehearsal app1-rehearsal")
		requireNoRehearsal(w, "", names...)
		require.True(t, w.West.Has(&corev1.Namespace{Name: "app0-rehearsal"}))
	})
}

func TestWholeSiteLeavesOtherPeoplesNamespacesAlone(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		data := withSite(w, "blog/a", "blog/b", "shop/c")
		w.West.Add(&corev1.Namespace{Name: "blog-rehearsal"})
		c := w.Command()
		require.ErrorContains(t, drtest.RehearseAll(c), "blog-rehearsal, which volume rehearse hasn't created")
		require.Equal(t, map[string]string{
			"a": "refused at read", "b": "stopped at read", "c": "succeeded at write the objects",
		}, c.Outcomes())
		require.Contains(t, c.Output(), "aren't ready, for the reasons below: blog.")
		require.False(t, w.West.Has(drtest.ClaimNamed("blog-rehearsal/b")))
		requireCloned(w, data, "shop/c")
	})
}

func TestNamespaceThatWaitsDoesNotHoldUpTheOthers(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		data := withSite(w, "shop/a", "blog/b")
		w.RunPod("a")
		w.SetNodeReady(corev1.ConditionFalse)
		var running sync.WaitGroup
		running.Go(func() { w.Command().Must(drtest.RehearseAll) })
		time.Sleep(30 * time.Second)
		requireCloned(w, data, "blog/b")
		require.False(t, w.West.Has(drtest.ClaimNamed("shop-rehearsal/a")))
		w.SetNodeReady(corev1.ConditionTrue)
		running.Wait()
		requireCloned(w, data, "shop/a")
	})
}

func TestWholeSiteAsOfLeavesOutANamespaceWithoutPoints(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		_, good, _ := w.WithMistake("a")
		w.WithVolumes("blog/b")
		protecting := w.Command()
		protecting.Namespace = "blog"
		protecting.Must(drtest.RunProtect)
		c := w.Command().Everywhere()
		wish := state.Wish{AsOf: good.Time}
		require.Error(t, c.Keep(rehearse.StartAsOf(t.Context(), c.Options, "east", w.West.Cluster(c), "", wish)))
		require.Equal(t, map[string]string{
			"a": "succeeded at write the objects", "b": "refused at choose the points",
		}, c.Outcomes())
		clone := w.West.ReadImage(w.West.RehearsedImage("shop-rehearsal/a"))
		drtest.RequireData(t, good.Data, clone[:len(good.Data)], "the clone")
	})
}

func TestWholeSiteWarnsOnceOfGroupsWithoutASet(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		withSite(w.WithDefaults(), "one/a", "one/b", "two/c", "two/d")
		c := w.Command()
		c.Must(drtest.RehearseAll)
		require.Equal(t, 1, strings.Count(c.Output(), "in a forced failover at this moment"))
		require.Contains(t, c.Output(), "In all, 2 groups have no set.")
	})
}
