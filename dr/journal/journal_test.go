package journal_test

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/journal"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	plugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

// summaries returns "KIND OUTCOME in CLUSTERS" for each record, beginning with the newest one.
func summaries(w *drtest.World) (found []string) {
	for _, e := range w.Statuses().Journal.Entries {
		found = append(found, string(e.Kind)+" "+e.Outcome+" in "+strings.Join(e.StoredIn, ","))
	}
	return found
}

// must lets time pass first, because the model's clock would otherwise give two records the same time.
func must(w *drtest.World, actions ...drtest.Action) {
	for _, do := range actions {
		time.Sleep(time.Second)
		w.Command().Must(do)
	}
}

func TestRecordOfARehearsalOutlivesItAndTheOtherSite(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		agents := w.WithProtected("a", "b").StartAgents()
		c, began := w.Command(), time.Now()
		c.Must(drtest.RunRehearse)
		ended := time.Now().UTC()
		// The second run keeps the clones, so it isn't a new rehearsal.
		must(w, drtest.RunRehearse, drtest.EndRehearsal)
		require.Equal(t, []string{"rehearsal succeeded in east,west"}, summaries(w))
		agents.Round()
		require.Equal(t, map[string]time.Time{"shop": ended}, agents.OfWest.Last.LastRehearsals)

		w.Disaster()
		report := w.Statuses()
		data := c.Report.Results[0].DataTime
		require.Equal(t, []journal.Entry{{
			StoredIn: []string{"west"}, Kind: records.RehearsalKind, Namespace: "shop", From: "east", To: "west",
			Began: began.UTC(), Ended: ended, Outcome: "succeeded", OldestData: data, VolumeCount: 2,
			Volumes: []records.OperationVolume{
				{Claim: "a", Outcome: "succeeded", Data: data}, {Claim: "b", Outcome: "succeeded", Data: data},
			},
		}}, report.Journal.Entries)
		require.Len(t, report.Journal.Unread, 1)
		var text bytes.Buffer
		require.Error(t, plugin.PrintStatus(&text, &output.Flags{}, "shop", report))
		require.Contains(t, text.String(), "Namespace shop was last rehearsed on 2000-01-01.")
	})
}

func TestEachCommandLeavesOneRecord(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		_, good, _ := w.WithMistake("a")
		must(w, drtest.RestoreAsOf(good.Time), drtest.ToWest, drtest.ToEast)
		w.Mirror(w.East, w.West, "a")
		w.Disaster()
		must(w, drtest.ForceWest)
		w.Repair()
		must(w, drtest.FailBack)
		require.Equal(t, []string{
			"failback succeeded in east,west", "forced-failover succeeded in west",
			"planned-failover succeeded in east,west", "planned-failover succeeded in east,west",
			"restore succeeded in east,west",
		}, summaries(w))
	})
}

func TestDryRunsAndDeclinedQuestionsLeaveNoRecord(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		dry := w.WithProtected("a").Command()
		dry.DryRun = true
		dry.Must(drtest.ToWest)
		require.ErrorIs(t, drtest.ForceWest(w.Command().Declining()), drtest.ErrDeclined)
		require.Empty(t, summaries(w))
	})
}

func TestFailuresPushOutNeitherTheRehearsalNorTheLastSuccess(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		must(w.WithProtected("a"), drtest.RunRehearse, drtest.ToWest, drtest.ToEast)
		w.RunPod("a")
		for range 12 {
			time.Sleep(time.Second)
			require.Error(t, drtest.ToWest(w.Command()))
		}
		found := summaries(w)
		require.Equal(t, []string{
			"planned-failover refused in east,west", "planned-failover succeeded in east,west",
			"rehearsal succeeded in east,west",
		}, found[9:])
		stored, err := w.West.Pool().WholeOmap(t.Context(), records.Journal.Object)
		require.NoError(t, err)
		require.Len(t, stored, len(found))
	})
}

func TestFailoverSucceedsWithoutItsRecord(t *testing.T) {
	for name, hang := range map[string]time.Duration{"fails": 0, "hangs": time.Hour} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				want := w.WithProtected("a").East.Read("a")
				c, began := w.Command(), time.Now()
				c.Before = func(_ *drtest.Site, request string) error {
					if !strings.Contains(request, records.Journal.Object) {
						return nil
					}
					select {
					case <-time.After(hang):
					case <-t.Context().Done():
					}
					return rbd.Error{Message: "input/output error"}
				}
				require.Contains(t, c.Must(drtest.ToWest), "the record of this command may be missing")
				require.Less(t, time.Since(began), time.Minute)
				w.West.RequireUsable("a", want)
			})
		})
	}
}

func TestForgedRecordsStayTextInTheReport(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a")
		forged := records.Operation{
			Kind: records.RehearsalKind, Namespace: "shop", Began: time.Now(), Ended: time.Now(), Outcome: "failed",
			From: "<img src=x>", To: "[x](https://example.com)", Message: "a|b\n# c\x1b" + strings.Repeat("x", 1<<20),
		}
		future := forged
		future.Outcome, future.Ended = "succeeded", time.Now().AddDate(1, 0, 0)
		require.NoError(t, w.East.Pool().SetOmap(t.Context(), records.Journal.Object, map[string]string{
			"rehearsal/shop/1": drtest.Encode(forged), "rehearsal/shop/2": drtest.Encode(future),
			"rehearsal/shop/3": "{",
		}))
		var text bytes.Buffer
		selection := pvc.Selection{Namespace: "shop"}
		require.NoError(t, plugin.PrintAudit(&text, []string{"east", "west"}, selection, w.Statuses()))
		require.Contains(t, text.String(), "No successful rehearsal is on record.")
		require.Contains(t, text.String(), `| &#60;img src=x&#62; to \[x\](https:/\/example.com) |`)
		require.Contains(t, text.String(), `| failed (a\|b \# c\\u001bxxx`)
		require.Contains(t, text.String(), "| a | protected | east | ")
		require.Less(t, text.Len(), 4000)
		t.Log(text.String())
	})
}
