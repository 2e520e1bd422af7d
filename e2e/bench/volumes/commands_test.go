//go:build linux

package volumes

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/rehearse"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

// commandSite is the pair of clusters on which all commands of one case run, one after the other.
type commandSite struct {
	*groupedSite

	caseName string
}

// measureCommands adds the cases commands-1 and commands-200.
func measureCommands(t *testing.T, results *downtimeResults) {
	t.Helper()
	for _, count := range []int{1, 200} {
		name := fmt.Sprint("commands-", count)
		t.Run(name, func(t *testing.T) {
			s := &commandSite{&groupedSite{measuredSite: newMeasuredSite(t), results: results}, name}
			size := min(count, volumesPerGroup)
			s.protectNamespaces(count/size, size, metav1.ObjectMeta{})
			s.groups = slices.Collect(slices.Chunk(s.names, size))
			s.compareStatus()
			s.compareRehearsal()
			// Without the agents, the groups wouldn't have the sets that the other commands ask for.
			for _, in := range []*drtest.Site{s.East, s.West} {
				s.annotate(in, v1alpha1.ConsistencyGroupAnnotation, "false")
			}
			s.compareRestores()
			s.compareFailback()
		})
	}
}

func timeOf(do func()) time.Duration {
	began := time.Now()
	do()
	return time.Since(began)
}

func (s *commandSite) timeCommand(args ...string) time.Duration {
	output, began := s.run(args...)
	return output.end().Sub(began)
}

// report also prints the times at once, so that they aren't lost if a later command fails.
func (s *commandSite) report(command string, measured, byHand time.Duration) {
	s.logf("%s took %.2f s, and by hand %.2f s", command, measured.Seconds(), byHand.Seconds())
	s.results.add(s.caseName+": "+command, measured, byHand, noLimit)
}

func (s *commandSite) forAll(do func(name string)) { s.forEach(volume.MaxParallel, do) }

// poll is like Await, whose pause of a second would be a large part of the work by hand.
func (s *commandSite) poll(what string, isDone func() bool) {
	pause := 50*time.Millisecond + time.Duration(len(s.names))*2*time.Millisecond
	for deadline := time.Now().Add(drtest.HangTimeout); !isDone(); time.Sleep(pause) {
		require.True(s.T, time.Now().Before(deadline) && !s.T.Failed(), "wait until %s", what)
	}
}

// send takes a snapshot of a volume or demotes it, and waits until that has arrived.
func (s *commandSite) send(action string, from, to *drtest.Site, name string) {
	require.NoError(s.T, from.Pool().Mirror(s.T.Context(), action, drtest.ImageOf(name)))
	sent := from.Image(name).Newest().ID
	s.poll(name+" has arrived", func() bool {
		copied := to.Image(name)
		// An earlier promotion can end in a split-brain.
		isConfirmed := action != "demote" || copied.Report.State == rbd.BothDemoted
		return copied.HasReceived(sent) && isConfirmed
	})
}

func (s *commandSite) moveByHand(from, to *drtest.Site) {
	s.forAll(func(name string) { s.send("demote", from, to, name) })
	s.forAll(func(name string) {
		require.NoError(s.T, to.Pool().Mirror(s.T.Context(), "promote", drtest.ImageOf(name)))
	})
}

func (s *commandSite) compareStatus() {
	cmd := exec.CommandContext(s.T.Context(), *measuredProgram, "volume", "status", "east", "west", "-A", "-o=json")
	cmd.Env = append(os.Environ(), "KUBECONFIG="+s.Kubeconfig)
	began := time.Now()
	out, err := cmd.Output()
	measured := time.Since(began)
	require.Equal(s.T, 1, cmd.ProcessState.ExitCode(), "the command reports that no agent runs: %v", err)
	s.Running.Wait()
	var list struct{ Items []status.Status }
	require.NoError(s.T, json.Unmarshal(out, &list))
	require.Len(s.T, volume.Filter(list.Items, func(v status.Status) bool { return v.CopyIn == "west" }), len(s.names))

	s.report("status", measured, timeOf(func() {
		s.forAll(func(name string) {
			require.True(s.T, s.East.Image(name).IsPrimary())
			require.True(s.T, s.West.Image(name).IsMirrored())
		})
	}))
}

func (s *commandSite) compareRehearsal() {
	clones := map[string][]patch{}
	s.keep(intoChunks(s.names, "for the plugin", 1, 4<<10))
	measured := s.timeCommand("rehearse", "east", "west", "-A")
	for n, members := range s.groups {
		for _, name := range members {
			clones[s.West.RehearsedImage(rehearse.NamespaceFor(namespaceOf(n))+"/"+name)] = slices.Clone(s.want[name])
		}
	}

	s.keep(intoChunks(s.names, "by hand", 1, 4<<10))
	s.report("rehearse -A", measured, timeOf(func() {
		s.forAll(func(name string) {
			// Each snapshot of a copy has the data of the transfer before.
			s.send("snapshot", s.East, s.West, name)
			s.send("snapshot", s.East, s.West, name)
			snapshot := s.West.Image(name).Newest().ID
			require.NoError(s.T, s.West.Pool().Clone(s.T.Context(), drtest.ImageOf(name), snapshot, "clone-"+name))
		})
	}))
	for _, name := range s.names {
		clones["clone-"+name] = s.want[name]
	}
	_, err := s.West.Run(s.T.Context(), []byte(drtest.Encode(clones)), "python3", "-c", siteScript, "check",
		plainceph.Pool)
	require.NoError(s.T, err)
}

// keepNewest makes a recovery point of the newest snapshot of each copy, which the rehearsal has brought up to date.
func (s *commandSite) keepNewest() time.Time {
	ctx, at := s.T.Context(), time.Now().UTC().Truncate(time.Second)
	s.forAll(func(name string) {
		image, group := drtest.ImageOf(name), slices.Index(s.names, name)/len(s.groups[0])
		point := records.Point{
			Volume: image, Namespace: namespaceOf(group), Image: points.ImageName(image, at), Time: at,
		}
		var err error
		point.Kept, err = s.West.Pool().Keep(ctx, image, s.West.Image(name).Newest().ID, point.Image)
		require.NoError(s.T, err)
		stored := records.Omap{}
		records.Points.Set(stored, point.Image, point)
		require.NoError(s.T, s.West.Pool().SetOmap(ctx, records.Points.Object, stored))
	})
	return at
}

// compareRestores undoes a mistake in the first object of each volume.
func (s *commandSite) compareRestores() {
	asOf := "--as-of=" + s.keepNewest().Format(time.RFC3339)
	spoil := func() {
		s.runClient(s.East, "write", intoChunks(s.names, "bad", 1, smallChange))
		s.forAll(func(name string) { s.send("snapshot", s.East, s.West, name) })
	}
	spoil()
	measured := s.timeCommand("restore", "east", "west", "-A", "--yes", asOf)
	s.requireMoved(s.East)

	spoil()
	good := changeSet{}
	for name, writes := range s.want {
		good[name] = volume.Filter(writes, func(p patch) bool { return p.Offset < smallChange })
	}
	s.report("restore", measured, timeOf(func() {
		s.moveByHand(s.East, s.West)
		s.runClient(s.West, "write", good)
		// rbd-mirror doesn't begin to follow an image that has already been demoted again.
		s.forAll(func(name string) { s.send("snapshot", s.West, s.East, name) })
		s.moveByHand(s.West, s.East)
	}))
	s.requireMoved(s.East)
}

// compareFailback leaves the link up during the forced failovers, because they aren't measured.
func (s *commandSite) compareFailback() {
	// diverge gives each site a write that the other one lacks. Only that of west may survive.
	diverge := func(label string, force func()) {
		s.forAll(func(name string) { s.send("snapshot", s.East, s.West, name) })
		force()
		s.runClient(s.East, "write", intoChunks(s.names, "lost", 2, 4<<10))
		kept := intoChunks(s.names, label, 1, 4<<10)
		s.runClient(s.West, "write", kept)
		for name, writes := range kept {
			s.want[name] = append(s.want[name], writes...)
		}
	}
	diverge("plugin in west", func() { s.run("failover", "east", "west", "-A", "--force", "--yes") })
	measured := s.timeCommand("failback", "east", "west", "-A", "--yes")
	s.requireMoved(s.East)

	var promotions []promotion
	for _, name := range s.names {
		promotions = append(promotions, promotion{Image: drtest.ImageOf(name)})
	}
	diverge("by hand in west", func() { s.promoteByHand(promotions, false) })
	s.report("failback", measured, timeOf(func() {
		s.resyncByHand()
		s.moveByHand(s.West, s.East)
	}))
	s.requireMoved(s.East)
}

// resyncByHand requests all new copies before it waits for one, because rbd-mirror takes a while to notice a request.
func (s *commandSite) resyncByHand() {
	outdated := make([]string, len(s.names))
	s.forAll(func(name string) {
		outdated[slices.Index(s.names, name)] = s.East.Image(name).ID
		for _, action := range []string{"demote", "resync"} {
			require.NoError(s.T, s.East.Pool().Mirror(s.T.Context(), action, drtest.ImageOf(name)))
		}
	})
	s.forAll(func(name string) {
		s.poll(name+" has a new copy", func() bool {
			copied := s.East.Image(name)
			_, isComplete := copied.NewestComplete()
			return isComplete && !slices.Contains(outdated, copied.ID)
		})
	})
}
