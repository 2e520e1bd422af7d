package drtest

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/peering"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// recoverFromTrash returns the data of the only image in the trash, and until when Ceph keeps it.
func (w *world) recoverFromTrash(s *site) (content, time.Time) {
	w.t.Helper()
	if w.model != nil {
		w.model.edit(func() {
			m := s.ceph.(*modelSite)
			require.Len(w.t, m.listTrash(""), 1)
			m.images["recovered"] = m.trash[0].image
		})
		return s.readImage("recovered"), time.Now().Add(7 * 24 * time.Hour)
	}
	var trash []struct{ ID, Status string }
	require.NoError(w.t, json.Unmarshal(s.rbd("trash ls --all --long --format=json pool"), &trash))
	require.Len(w.t, trash, 1)
	s.rbd("trash restore pool/%s --image restored", trash[0].ID)
	s.rbd("cp --no-progress pool/restored pool/recovered")
	return s.readImage("recovered"), rbd.ParseTime(strings.TrimPrefix(trash[0].Status, "protected until "))
}

func TestDiscardedImageCanBeRecoveredUntilTheTimeShown(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		splitBrain(w.withProtected("a"))
		discarded, kept := w.east.read("a"), w.west.write("a", "kept")

		wrong := w.command().impatient()
		wrong.Timeout = time.Minute
		require.ErrorIs(t, discardNewerWest(wrong), errDeclined)
		require.Contains(t, wrong.output(), "a: warning: west took it over by force")

		output := w.command().must(discardEast)
		require.NotContains(t, output, "warning")
		requireData(t, kept, w.east.read("a"), "the new copy")
		recovered, until := w.recoverFromTrash(w.east)
		requireData(t, discarded, recovered, "the image in the trash")
		shown, err := time.Parse(time.RFC3339, regexp.MustCompile(`trash until (\S+)`).FindStringSubmatch(output)[1])
		require.NoError(t, err)
		require.WithinRange(t, until, shown, shown.Add(hangTimeout))
	})
}

func TestResyncKeepsImagesThatAreStillNeeded(t *testing.T) {
	forceOnlyA := func(c *command) error { c.Names = []string{"a"}; return forceWest(c) }
	for name, c := range map[string]struct {
		before             action
		isDemotedMeanwhile bool
		wantDiscarded      []string
	}{
		"only one was promoted":          {before: forceOnlyA, wantDiscarded: []string{imageOf("a")}},
		"after a planned failover":       {before: toWest},
		"the other is demoted meanwhile": {before: forceOnlyA, isDemotedMeanwhile: true},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withProtected("a", "b").command().must(c.before)
				require.NoError(t, w.link.Cut(t.Context()))
				resync := w.command().impatient()
				resync.Confirm = func(string) error {
					if c.isDemotedMeanwhile {
						w.west.rbd("mirror image demote pool/%s", imageOf("a"))
					}
					return nil
				}
				require.Error(t, discardEast(resync), "no copy can arrive")
				var discarded []string
				w.model.edit(func() {
					for name, i := range w.model.east.images {
						if i.needsResync {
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
	withEachCeph(t, func(t *testing.T, w *world) {
		siteOf := func(s *site) *peering.Site { return &peering.Site{Name: s.name, Client: s.admin, RBD: s.Call} }
		check := func(peer *peering.Site, givenUp ...string) error {
			return siteOf(w.west).CheckLastCopies(t.Context(), "pool", peer, givenUp)
		}
		w.withProtected("shop/done", "billing/forgotten", "billing/unbound")
		require.NoError(t, check(siteOf(w.east)), "a healthy pair")

		w.east.isDown.Store(true)
		w.command().must(forceWest)
		w.west.remove(claimNamed("billing/unbound"), volumeNamed("unbound"))
		newEast := &peering.Site{Name: "east", RBD: (&model{}).newSite("east").Call}
		for _, peer := range []*peering.Site{nil, newEast} {
			require.ErrorContains(t, check(peer), "promoted: billing/forgotten, billing/unbound. ")
			require.ErrorContains(t, check(peer, "billing/unbound"), "promoted: billing/forgotten. ")
			require.NoError(t, check(peer, "billing/unbound", "pool/"+imageOf("forgotten")))
		}
		w.command().everywhere().must(forceWest)
		require.NoError(t, check(nil))
	})
}

func TestResyncReadsTheDelayAgainAfterItsQuestion(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		splitBrain(w.withProtected("a"))
		c := w.command()
		c.Confirm = func(string) error { w.east.rbd("config pool set pool rbd_mirroring_delete_delay 0"); return nil }
		require.ErrorContains(t, discardEast(c), "--permanently")
		require.Zero(t, c.writes)
	})
}
