package resync_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/peering"
)

func TestDiscardedImageCanBeRecoveredUntilTheTimeShown(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		drtest.SplitBrain(w.WithProtected("a"))
		discarded, kept := w.East.Read("a"), w.West.Write("a", "kept")

		wrong := w.Command().Impatient()
		wrong.Timeout = time.Minute
		require.ErrorIs(t, drtest.DiscardNewerWest(wrong), drtest.ErrDeclined)
		require.Contains(t, wrong.Output(), "a: warning: west took it over by force")

		output := w.Command().Must(drtest.DiscardEast)
		require.Equal(t, strings.Count(output, "warning: no volume agent"), strings.Count(output, "warning"))
		drtest.RequireData(t, kept, w.East.Read("a"), "the new copy")
		recovered, until := w.RecoverFromTrash(w.East)
		drtest.RequireData(t, discarded, recovered, "the image in the trash")
		shown, err := time.Parse(time.RFC3339, regexp.MustCompile(`trash until (\S+)`).FindStringSubmatch(output)[1])
		require.NoError(t, err)
		require.WithinRange(t, until, shown, shown.Add(drtest.HangTimeout))
	})
}

func TestResyncKeepsImagesThatAreStillNeeded(t *testing.T) {
	forceOnlyA := func(c *drtest.Command) error { c.Names = []string{"a"}; return drtest.ForceWest(c) }
	for name, c := range map[string]struct {
		before             drtest.Action
		isDemotedMeanwhile bool
		wantDiscarded      []string
	}{
		"only one was promoted":          {before: forceOnlyA, wantDiscarded: []string{drtest.ImageOf("a")}},
		"after a planned failover":       {before: drtest.ToWest},
		"the other is demoted meanwhile": {before: forceOnlyA, isDemotedMeanwhile: true},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a", "b").Command().Must(c.before)
				require.NoError(t, w.Link.Cut(t.Context()))
				resync := w.Command().Impatient()
				resync.Confirm = func(string) error {
					if c.isDemotedMeanwhile {
						w.West.RBD("mirror image demote pool/%s", drtest.ImageOf("a"))
					}
					return nil
				}
				require.Error(t, drtest.DiscardEast(resync), "no copy can arrive")
				var discarded []string
				w.Model.Edit(func() {
					for name, i := range w.Model.East.Images {
						if i.NeedsResync {
							discarded = append(discarded, name)
						}
					}
				})
				require.Equal(t, c.wantDiscarded, discarded)
			})
		})
	}
}

// The check is in package connect, but only this package has volumes with real Ceph.
func TestForgottenNamespaceStopsDisconnectAndANewPeer(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		siteOf := func(s *drtest.Site) *peering.Site {
			return &peering.Site{Name: s.Name, Client: s.Admin, RBD: s.Call}
		}
		check := func(peer *peering.Site, givenUp ...string) error {
			return siteOf(w.West).CheckLastCopies(t.Context(), "pool", peer, givenUp)
		}
		w.WithProtected("shop/done", "billing/forgotten", "billing/unbound")
		require.NoError(t, check(siteOf(w.East)), "a healthy pair")

		w.East.IsDown.Store(true)
		w.Command().Must(drtest.ForceWest)
		w.West.Remove(drtest.ClaimNamed("billing/unbound"), drtest.VolumeNamed("unbound"))
		newEast := &peering.Site{Name: "east", RBD: (&drtest.Model{}).NewSite("east").Call}
		for _, peer := range []*peering.Site{nil, newEast} {
			require.ErrorContains(t, check(peer), "promoted: billing/forgotten, billing/unbound. ")
			require.ErrorContains(t, check(peer, "billing/unbound"), "promoted: billing/forgotten. ")
			require.NoError(t, check(peer, "billing/unbound", "pool/"+drtest.ImageOf("forgotten")))
		}
		w.Command().Everywhere().Must(drtest.ForceWest)
		require.NoError(t, check(nil))
	})
}

func TestResyncReadsTheDelayAgainAfterItsQuestion(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		drtest.SplitBrain(w.WithProtected("a"))
		c := w.Command()
		c.Confirm = func(string) error { w.East.RBD("config pool set pool rbd_mirroring_delete_delay 0"); return nil }
		require.ErrorContains(t, drtest.DiscardEast(c), "--permanently")
		require.Zero(t, c.Writes)
	})
}
