package rookstandin

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/aymanbagabas/go-udiff"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// difference is an allowed difference to a recording.
type difference struct {
	name string
	// recording and line select the recording and the line. Lines start with - for the recording, and with + for the
	// simulated operator.
	recording, line *regexp.Regexp
	why             string
}

// allowed has the differences besides those in omitted.
var allowed = []difference{
	{
		"owner of rook-ceph-csi-config", regexp.MustCompile(``),
		regexp.MustCompile(`^- configmaps rook-ceph-csi-config: metadata.ownerReferences`),
		"the simulated operator has no Deployment",
	},
	{
		"late OSD", regexp.MustCompile(`new-cluster$`), regexp.MustCompile(`^[-+] create deployments rook-ceph-osd-0$`),
		"the machine only found the device in the third reconcile",
	},
}

// scenarios has the actions for recordings from which they cannot be derived.
var scenarios = map[string]func(*replay){
	"rook-1.20.6-webhook-down": func(r *replay) {
		r.prepareCluster("v1.20.6")
		r.start("v1.20.6")
		r.waitIdle()
		r.manage("d")
		require.NoError(r.t, r.operator.FailOver(r.t.Context(), "c"))
		r.waitIdle()
		endpoints := r.cluster.endpoints(r.t)
		endpoints.Data[shapes.MaxMonIDKey] = "4"
		require.NoError(r.t, r.cluster.client.Update(r.t.Context(), endpoints))
		r.resetCalls()
		r.downAfter.Store("Deployment rook-ceph/rook-ceph-mon-d")
		r.operator.Reconcile()
		eventually(r.t, "the webhook goes down", r.webhookDown.Load)
		r.stop()
		r.start("v1.20.6")
		eventually(r.t, "reconciles fail", func() bool { return r.operator.Journal().Count(ReconcileFailed) > 2 })
		r.webhookDown.Store(false)
		r.waitIdle()
	},
	"rook-1.20.6-migration-by-hand": func(r *replay) {
		r.start("v1.20.6")
		r.waitIdle()
		r.stop()
		r.resetCalls()
		r.manage("osd", "d", "e", "f")
		r.start("v1.20.6")
		r.waitIdle()
		r.changeSpec(map[string]any{"touch": "1"}, "annotations", "osd")
		r.waitIdle()
		for _, id := range []string{"a", "b", "c"} {
			r.scaleToZero(id)
			r.waitIdle()
		}
		r.unfinished = true
	},
	"rook-1.20.6-migration-with-the-pause-label": migrateWithPauses,
	"rook-1.20.6-cephfs-created-updated-operator-restarted": func(r *replay) {
		r.prepareCluster("v1.20.6")
		r.createMDS()
		r.start("v1.20.6")
		r.waitIdle()
	},
	"rook-1.18.9-operator-upgrade-from-1.17.9": func(r *replay) {
		r.prepareCluster("v1.17.9")
		r.hideCephConnection.Store(true)
		r.start("v1.18.9")
		eventually(r.t, "reconciles fail", func() bool { return r.operator.Journal().Count(ReconcileFailed) > 2 })
		r.stop()
		r.hideCephConnection.Store(false)
		r.start("v1.18.9")
		r.waitIdle()
		r.operator.Reconcile()
		r.waitIdle()
	},
}

// migrateWithPauses repeats a migration with three pauses. The operator restarts during the second one.
func migrateWithPauses(r *replay) {
	r.osds = []OSD{{ID: "0"}, {ID: "1"}}
	r.start("v1.20.6")
	r.waitIdle()
	r.resetCalls()
	r.manage("d", "e", "f")

	// Health checks replace mons during a pause, and the deleted objects trigger no reconcile.
	require.NoError(r.t, r.setPause(true))
	r.waitIdle()
	for _, id := range []string{"a", "b"} {
		r.scaleToZero(id)
		r.waitIdle()
	}

	// The next pause begins during a reconcile. That reconcile continues, and the one for the reload is skipped.
	r.afterWrite.Store("rook-ceph-mon-d", func() error {
		return errors.Join(r.setPause(true), makeOwned(r.t.Context(), r.cluster.client))
	})
	require.NoError(r.t, r.setPause(false))
	r.waitIdle()

	// An operator that starts during a pause runs no health check, so it does not replace the stopped mon.
	r.stop()
	r.scaleToZero("c")
	r.start("v1.20.6")
	time.Sleep(50 * testTiming().HealthInterval)
	// Its first reconcile starts the mon again.
	require.NoError(r.t, r.setPause(false))
	eventually(r.t, "the operator has reconciled", func() bool { return r.operator.Reconciled() > 0 })
	r.waitIdle()

	require.NoError(r.t, r.setPause(true))
	r.waitIdle()
	r.scaleToZero("c")
	r.waitIdle()
	r.manage("osd")
	for _, osd := range r.osds {
		r.askForAddress(osd)
	}

	// Without a new pause, the reload causes a second reconcile.
	r.afterWrite.Store(shapes.IdentitySecret, func() error { return makeOwned(r.t.Context(), r.cluster.client) })
	require.NoError(r.t, r.setPause(false))
	r.waitIdle()
}

var (
	recordedRelease = regexp.MustCompile(`^rook-([0-9.]+[0-9])`)
	globalMon       = regexp.MustCompile(`\b([a-z]+):global`)
	createdMon      = regexp.MustCompile(`^create deployments rook-ceph-mon-([a-z]+) `)
	stoppedMon      = regexp.MustCompile(`^update deployments rook-ceph-mon-([a-z]+) .*replicas=0`)
)

// derivedScenario derives the actions from a recording: a new cluster, mons that are scaled to 0, additional mons, and
// further reconciles.
func derivedScenario(release string, recorded []string) func(*replay) {
	var managed, created, stopped []string
	for _, line := range recorded {
		for _, found := range globalMon.FindAllStringSubmatch(line, -1) {
			managed = append(managed, found[1])
		}
		if found := createdMon.FindStringSubmatch(line); found != nil {
			created = append(created, found[1])
		}
		if found := stoppedMon.FindStringSubmatch(line); found != nil && !slices.Contains(stopped, found[1]) {
			stopped = append(stopped, found[1])
		}
	}
	return func(r *replay) {
		if slices.Contains(recorded, "create secrets rook-ceph-mon") {
			r.mons = len(created)
			r.changeSpec(int64(r.mons), "mon", "count")
		} else {
			r.prepareCluster(release)
		}
		r.manage(managed...)
		r.start(release)
		r.waitIdle()
		more := len(created) - len(stopped) - r.mons
		if more > 0 || len(stopped) > 0 {
			r.resetCalls()
		}
		if more > 0 {
			r.changeSpec(int64(3+more), "mon", "count")
		}
		for _, id := range stopped {
			r.scaleToZero(id)
			r.waitIdle()
		}
		r.waitIdle()
		for reconciles(reduce(r.recordedCalls()).writes) < reconciles(recorded) {
			r.operator.Reconcile()
			r.waitIdle()
		}
		r.firstCall = strings.Join(strings.Fields(recorded[0])[:3], " ")
	}
}

// reconciles counts the reconciles by their first write.
func reconciles(lines []string) int {
	return len(slices.DeleteFunc(slices.Clone(lines), func(line string) bool {
		return line != "update secrets rook-ceph-mon"
	}))
}

func TestWritesMatchTheRecordings(t *testing.T) {
	recordings := reducedRecordings(t)
	files, err := filepath.Glob(filepath.Join(recordings, "*.writes"))
	require.NoError(t, err)
	require.NotEmpty(t, files)
	require.LessOrEqual(t, len(allowed)+len(omitted), 15)
	var mu sync.Mutex
	used, runs := map[string]bool{}, 0
	t.Run("recordings", func(t *testing.T) {
		for _, file := range files {
			name := strings.TrimSuffix(filepath.Base(file), ".writes")
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				recorded, release := readLines(t, file), recordedRelease.FindStringSubmatch(name)
				run, ok := scenarios[name]
				if !ok {
					run = derivedScenario("v"+release[1], recorded)
				}
				r := newReplay(t)
				run(r)
				r.stop()
				written := reduce(r.recordedCalls())
				if r.unfinished {
					written.writes = written.writes[:min(len(recorded), len(written.writes))]
				}
				lines := diff(recorded, written.writes)
				known := slices.DeleteFunc(readLines(t, filepath.Join(recordings, release[0]+".shapes")),
					func(line string) bool {
						class, _, _ := strings.Cut(line, ": ")
						return written.shapes[class] == nil
					})
				lines = append(lines, diff(known, written.shapeLines())...)
				mu.Lock()
				defer mu.Unlock()
				runs++
				for _, line := range lines {
					i := slices.IndexFunc(allowed, func(d difference) bool {
						return d.recording.MatchString(name) && d.line.MatchString(line)
					})
					if i < 0 {
						t.Error(line)
						continue
					}
					used[allowed[i].name] = true
				}
			})
		}
	})
	for _, d := range allowed {
		require.True(t, used[d.name] || runs < len(files) || *recordingsFrom != "", "unused difference %q", d.name)
	}
}

// In the recording of the pauses, the status of the restarted operator has a period of 62 s that begins with its first
// reconcile, and not with the end of that reconcile.
func TestRestartedOperatorReplacesAMonAfterAFailedReconcile(t *testing.T) {
	r := newReplay(t)
	r.prepareCluster("v1.20.6")
	// Without the pause, the next reconcile would start the mon again.
	r.afterWrite.Store("rook-ceph-mgr-a-keyring", func() error {
		return errors.Join(r.setPause(true), errors.New("the answer is lost"))
	})
	r.start("v1.20.6")
	defer r.stop()
	eventually(t, "the reconcile fails", func() bool { return r.operator.Journal().Count(ReconcileFailed) > 0 })
	r.scaleToZero("c")
	eventually(t, "mon c is replaced", func() bool { return r.operator.Journal().Count(FailoverSucceeded) > 0 })
	require.Zero(t, r.operator.Reconciled())
}

func readLines(t *testing.T, file string) []string {
	t.Helper()
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	return strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
}

// diff returns the lines that are only in one of the lists, with the prefix - or +.
func diff(recorded, written []string) []string {
	text := udiff.Unified("recorded", "played", strings.Join(recorded, "\n")+"\n", strings.Join(written, "\n")+"\n")
	var lines []string
	for line := range strings.Lines(text) {
		if sign := line[:1]; (sign == "-" || sign == "+") && !strings.HasPrefix(line, sign+sign+sign) {
			lines = append(lines, sign+" "+strings.TrimSuffix(line[1:], "\n"))
		}
	}
	return lines
}

// reducedRecordings returns the directory of the reduced recordings.
func reducedRecordings(t *testing.T) string {
	const kept = "testdata/recordings"
	if *recordingsFrom == "" {
		return kept
	}
	into := t.TempDir()
	if *update {
		into = kept
	}
	files, err := filepath.Glob(filepath.Join(*recordingsFrom, "*", "*.jsonl"))
	require.NoError(t, err)
	byRelease := map[string]reduced{}
	for _, file := range files {
		release := filepath.Base(filepath.Dir(file))
		r := reduce(readCalls(t, file))
		name := release + "-" + strings.TrimSuffix(filepath.Base(file), ".jsonl") + ".writes"
		require.NoError(t, os.WriteFile(filepath.Join(into, name), []byte(strings.Join(r.writes, "\n")+"\n"), 0o644))
		if known, ok := byRelease[release]; ok {
			maps.Copy(r.shapes, known.shapes)
		}
		byRelease[release] = r
	}
	for release, r := range byRelease {
		text := strings.Join(r.shapeLines(), "\n") + "\n"
		require.NoError(t, os.WriteFile(filepath.Join(into, release+".shapes"), []byte(text), 0o644))
	}
	return into
}

func readCalls(t *testing.T, file string) []call {
	t.Helper()
	var calls []call
	for _, line := range readLines(t, file) {
		var c call
		require.NoError(t, json.Unmarshal([]byte(line), &c))
		calls = append(calls, c)
	}
	return calls
}

// reload triggers a reconcile when the cluster is Ready and Rook has outdated addresses.
func (r *replay) reload(ctx context.Context) {
	for ; ctx.Err() == nil; time.Sleep(time.Millisecond) {
		cluster := NewCephCluster("", "")
		if !r.stale.Load() ||
			r.cluster.client.Get(ctx, client.ObjectKey{Namespace: "rook-ceph", Name: "my-cluster"}, cluster) != nil {
			continue
		}
		if textAt(cluster.Object, "status", "phase") != "Ready" {
			continue
		}
		r.stale.Store(false)
		_ = makeOwned(ctx, r.cluster.client)
	}
}
