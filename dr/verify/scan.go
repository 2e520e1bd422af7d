package verify

import (
	"context"
	"sync"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Even if nothing has changed, a comparison has to ask both clusters for the version of each object that can exist.
// This file calls that a scan, and estimates how long it takes.

// sampleSets is the number of object sets whose versions are read to measure the speed of a scan.
const sampleSets = 512

// Scan is the work of scanning some volumes once.
type Scan struct {
	// Objects is the number of objects that each cluster is asked for.
	Objects int64
	// LacksMaps is true if that includes objects that don't exist, because a volume has no valid object map.
	LacksMaps bool

	// largest is the volume with the most objects, and largestObjects is their number.
	largest        *Task
	largestObjects int64
}

// PlanScan reads the object maps of the volumes, and tells the user about each one that is absent or invalid.
func PlanScan[V Item](ctx context.Context, r *run.Runner, volumes []V) (Scan, error) {
	var scan Scan
	var mu sync.Mutex
	err := volume.ForEach(volumes, func(item V) error {
		t := item.GetTask()
		found, err := readBoth(t.Pair, rbd.Head, func(s *volume.Side, _ uint64) (rbd.ObjectMap, error) {
			return s.Pool().ObjectMap(ctx, s.OpenName())
		})
		if err != nil {
			return err
		}
		explainMaps(r, t, found)
		objects := max(found[0].Sets, found[1].Sets) * int64(t.From.Image.StripeCount)
		mu.Lock()
		defer mu.Unlock()
		scan.Objects += objects
		scan.LacksMaps = scan.LacksMaps || found[0].State != rbd.ValidMap || found[1].State != rbd.ValidMap
		if objects > scan.largestObjects {
			scan.largest, scan.largestObjects = t, objects
		}
		return nil
	})
	return scan, err
}

func explainMaps(r *run.Runner, t *Task, found [2]rbd.ObjectMap) {
	const consequence = "so all of its possible objects have to be checked, even in space that was never used"
	if found[0].State == rbd.AbsentMap || found[1].State == rbd.AbsentMap {
		r.ShowStep(t, "its image lacks the object-map feature, %s", consequence)
	}
	for i, s := range t.Sides() {
		if found[i].State == rbd.InvalidMap {
			r.WarnOf(t, "its object map in %s is invalid, %s (%s)", s.Cluster.Name, consequence,
				advice.Docs+"use/failover.md#estimate-the-downtime")
		}
	}
}

// Duration estimates how long the scan takes, from a sample of the largest volume. One process in each toolbox asks
// for all objects, so several volumes take as long as one that has the objects of them all.
func (s Scan) Duration(ctx context.Context) (time.Duration, error) {
	t := s.largest
	if t == nil {
		return 0, nil
	}
	began := time.Now()
	_, err := readBoth(t.Pair, rbd.Head, func(s *volume.Side, snapshot uint64) (rbd.Versions, error) {
		return s.Pool().ObjectVersions(ctx, s.OpenName(), snapshot, 0, sampleSets)
	})
	sampled := min(s.largestObjects, sampleSets*int64(t.From.Image.StripeCount))
	return time.Since(began) / time.Duration(sampled) * time.Duration(s.Objects), volume.FailureOf(t, err)
}
