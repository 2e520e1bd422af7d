package agent

import (
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

var (
	stateDesc = prometheus.NewDesc("rook_clusterset_volume_state",
		"1 for the role and the state that a PVC has, as the volume agent sees them.", []string{
			"namespace",
			"persistentvolumeclaim", // the name of the PVC
			"persistentvolume",      // the name of its PV
			"role",                  // primary, standby, or none if it isn't mirrored
			"state",                 // protected, pending, new-clone, unprotected, problem, unknown or released
		}, nil)
	ageDesc = prometheus.NewDesc("rook_clusterset_volume_copy_age_seconds",
		"Age of the data in the newest complete copy of a PVC.", []string{
			"namespace",
			"persistentvolumeclaim", // the name of the PVC
			"persistentvolume",      // the name of its PV
		}, nil)
	intervalDesc = prometheus.NewDesc("rook_clusterset_volume_snapshot_interval_seconds",
		"Time between two mirror snapshots of a PVC.", []string{
			"namespace",
			"persistentvolumeclaim", // the name of the PVC
			"persistentvolume",      // the name of its PV
		}, nil)
	verifiedDesc = prometheus.NewDesc("rook_clusterset_volume_verification_timestamp_seconds",
		"When the copy of a PVC was last compared with its original.", []string{
			"namespace",
			"persistentvolumeclaim", // the name of the PVC
			"persistentvolume",      // the name of its PV
		}, nil)
	differentDesc = prometheus.NewDesc("rook_clusterset_volume_verification_different",
		"1 if the last comparison has found the copy of a PVC to be damaged, and otherwise 0.", []string{
			"namespace",
			"persistentvolumeclaim", // the name of the PVC
			"persistentvolume",      // the name of its PV
		}, nil)
	dueDesc = prometheus.NewDesc("rook_clusterset_volume_verification_due_timestamp_seconds",
		"When the copy of a PVC is due, or became due, for its next comparison.", []string{
			"namespace",
			"persistentvolumeclaim", // the name of the PVC
			"persistentvolume",      // the name of its PV
		}, nil)
	releasedDesc = prometheus.NewDesc("rook_clusterset_volume_released_timestamp_seconds",
		"When the PVC of a released volume was deleted, if that is known.", []string{
			"namespace",
			"persistentvolumeclaim", // the name of the PVC
			"persistentvolume",      // the name of its PV
		}, nil)
	shadowedDesc = prometheus.NewDesc("rook_clusterset_volume_shadowed",
		"1 while another PVC of the same name shadows a mirrored volume in this cluster.", []string{
			"namespace",
			"persistentvolumeclaim", // the name of the PVC
			"persistentvolume",      // the name of the shadowed PV
		}, nil)
	outdatedDesc = prometheus.NewDesc("rook_clusterset_volume_outdated_in_use",
		"1 while a pod in this cluster uses a volume that the other cluster has taken over by force.", []string{
			"namespace",
			"persistentvolumeclaim", // the name of the PVC
			"persistentvolume",      // the name of its PV
		}, nil)
	pointsDesc = prometheus.NewDesc("rook_clusterset_volume_recovery_points_failing",
		"1 if a standby PVC doesn't get its recovery points, and 0 if it does. It is absent with the annotation 0 or "+
			"hold.",
		[]string{
			"namespace",
			"persistentvolumeclaim", // the name of the PVC
			"persistentvolume",      // the name of its PV
		}, nil)
	deletedEarlyDesc = prometheus.NewDesc("rook_clusterset_volume_recovery_points_deleted_early",
		"Number of recovery points of a PVC that were deleted for lack of space. It is absent an hour after the last "+
			"one.",
		[]string{
			"namespace",
			"persistentvolumeclaim", // the name of the PVC
			"persistentvolume",      // the name of its PV
		}, nil)
	exhaustedDesc = prometheus.NewDesc("rook_clusterset_recovery_points_pool_exhausted",
		"1 if a pool has less than its reserve free, and the volume agent may not delete any more of its recovery "+
			"points.",
		[]string{
			"pool", // the name of the pool that holds the data
		}, nil)
	notCheckedDesc = prometheus.NewDesc("rook_clusterset_volumes_not_checked",
		"Number of volumes whose state doesn't cover a subject, because the volume agents aren't able to check it.",
		[]string{
			"subject", // secrets, nodes, guard, replications, restarts or objects
		}, nil)
	undecidedDesc = prometheus.NewDesc("rook_clusterset_volumes_undecided",
		"Number of PVCs without a copy in a namespace that has no protected PVC, and hasn't opted out either.",
		[]string{"namespace"}, nil)
	rehearsedDesc = prometheus.NewDesc("rook_clusterset_rehearsal_timestamp_seconds",
		"When volume rehearse last succeeded for a namespace. It is absent if this cluster has no record of that.",
		[]string{"namespace"}, nil)
	roundDesc = prometheus.NewDesc("rook_clusterset_agent_last_round_timestamp_seconds",
		"When the volume agent last finished a round, or 0 before the first one.", []string{}, nil)
	peerDesc = prometheus.NewDesc("rook_clusterset_agent_peer_up",
		"1 if the volume agent could read the other cluster's pools in its last round, and otherwise 0.",
		[]string{}, nil)
)

// collector exports the last round that has succeeded. It computes each age at the time of the scrape, so the age keeps
// growing if the rounds stop.
type collector struct {
	mu     sync.Mutex
	report Report
	ended  time.Time
}

func (c *collector) set(report Report, ended time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.report = report
	c.ended = ended
}

// Describe implements prometheus.Collector. It describes nothing, which makes the collector an unchecked one.
func (c *collector) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector.
func (c *collector) Collect(metrics chan<- prometheus.Metric) {
	c.mu.Lock()
	report := c.report
	ended := c.ended
	c.mu.Unlock()
	gauge := func(desc *prometheus.Desc, value float64, labels ...string) {
		metrics <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value, labels...)
	}
	gauge(roundDesc, float64(max(0, ended.Unix())))
	gauge(peerDesc, asNumber(!ended.IsZero() && report.PeerErr == nil))
	for namespace, count := range report.Undecided {
		gauge(undecidedDesc, float64(count), namespace)
	}
	for namespace, at := range report.LastRehearsals {
		gauge(rehearsedDesc, float64(at.Unix()), namespace)
	}
	notChecked := map[volume.Subject]float64{}
	exhausted := sets.New[string]()
	for _, v := range report.Volumes {
		exhausted.Insert(v.Points.ExhaustedPool)
		for _, unchecked := range v.NotChecked {
			notChecked[unchecked.Subject]++
		}
	}
	for pool := range exhausted.Delete("") {
		gauge(exhaustedDesc, 1, pool)
	}
	for subject, count := range notChecked {
		gauge(notCheckedDesc, count, string(subject))
	}

	for _, v := range report.Volumes {
		labels := []string{v.Namespace, v.Claim, v.PersistentVolume}
		gauge(stateDesc, 1, v.Namespace, v.Claim, v.PersistentVolume, string(v.Role), string(v.State))
		if v.IsShadowed {
			gauge(shadowedDesc, 1, labels...)
		}
		if v.IsOutdatedInUse {
			gauge(outdatedDesc, 1, labels...)
		}
		if deletion := v.Points.DeletedEarly; deletion != nil {
			gauge(deletedEarlyDesc, float64(len(deletion.Points)), labels...)
		}
		if v.Points.IsRequested {
			gauge(pointsDesc, asNumber(v.Points.Problem != nil), labels...)
		}
		if v.Released != nil {
			if !v.Released.Since.IsZero() {
				gauge(releasedDesc, float64(v.Released.Since.Unix()), labels...)
			}
			continue
		}
		if v.Interval != "" {
			gauge(intervalDesc, rbd.ParseInterval(v.Interval).Duration().Seconds(), labels...)
		}
		if v.Copy != nil {
			gauge(ageDesc, max(0, time.Since(v.Copy.Time).Seconds()), labels...)
		}
		if !v.VerificationDue.IsZero() {
			gauge(dueDesc, float64(v.VerificationDue.Unix()), labels...)
		}
		if v.Verification != nil {
			gauge(verifiedDesc, float64(v.Verification.Time.Unix()), labels...)
			gauge(differentDesc, asNumber(v.Verification.Result == volume.Different), labels...)
		}
	}
}

func asNumber(isTrue bool) float64 {
	if isTrue {
		return 1
	}
	return 0
}
