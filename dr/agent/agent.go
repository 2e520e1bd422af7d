// Package agent is the volume agent, which keeps the labeled PVCs of one cluster protected and verified, and reports
// their state as metrics and Events. It only decides when to act: the writes belong in the packages of the operations.
//
// An agent can write to its own cluster and its own pools, and it can read the pools of the other cluster. The two
// agents therefore talk through records in those pools, and each of them does one half of volume protect. A round has
// five phases. The first is in package observe, and each of the others is in a file of its name:
//
//	read     Read the objects and the images of this cluster, and the images and records of the peer.
//	decide   Choose an action for each volume, such as protecting a PVC. This is a pure function.
//	act      Start first copies, keep the schedules of primary images current, and apply the peer's records to the
//	         standby PVs and PVCs. Nothing is changed in a split-brain. After a write, read everything again.
//	assess   List the standby PVCs for the admission policy that guards them, take and expire recovery points, and
//	         let package status judge each volume.
//	publish  Write this agent's records, and keep a copy of the peer's for a forced failover.
//
// Each round starts from what it finds, so a kill at any point leaves nothing to clean up. The agent never promotes,
// demotes or resyncs an image, and the only images that it deletes are recovery points. The verification in verify.go,
// the sets in sets.go and the flattening in flatten.go run beside the rounds.
package agent

import (
	"context"
	"errors"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/progress"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// The names of the two clusters in the agent's messages.
const (
	localName = "this cluster"
	peerName  = "the other cluster"
)

// Options are the settings of the volume agent.
type Options struct {
	// Namespace is that of the CephCluster, and Pools are the pools whose volumes the agent looks after.
	Namespace string
	Pools     []string
	// MaxFirstCopies is the number of first copies that may be under way at the same time.
	MaxFirstCopies int
	// VerifyInterval is the time after which a copy is compared with its original again, and VerifyRate limits the
	// bytes per second that each cluster reads for that.
	VerifyInterval time.Duration
	VerifyRate     int64
	// Repair lets the agent heal a copy that differs.
	Repair bool
}

// Agent is the volume agent of one cluster. Round, VerifyNext, TakeSets and FlattenNext may run concurrently with each
// other, and only TakeSets may run concurrently with itself.
type Agent struct {
	Options

	Client client.Client
	// Local reaches the Ceph cluster in Namespace, and Peer that of the other cluster.
	Local, Peer rbd.Caller
	// Print logs a line. It has to be safe for concurrent use.
	Print func(line string)

	// These fields are what Round remembers. refusals has the volumes that it couldn't start, and rollbackChecks the
	// last look for a rollback, both by POOL/NAME.
	watcher        observe.Watcher
	refusals       map[string]refusal
	rollbackChecks map[string]rollbackCheck
	keeper         points.Keeper
	preflight      preflight
	firstCopies    firstCopies
	// waitingSince says by POOL/NAME when a round first saw that a volume needs its first copy.
	waitingSince map[string]time.Time

	// restoring has POOL/NAME for each volume that a restore had locked in the last round.
	restoring    []string
	restoreLocks run.LockWatch

	locks  run.LockWatch
	sets   setQueue
	clones flattenQueue

	mu sync.Mutex
	// due are the volumes that the last round has found due for verification. attempts has the last turn of each by
	// its POOL/NAME.
	due      []dueVolume
	attempts map[string]attempt
}

// Role says what a volume is in the agent's cluster.
type Role string

// The values of Role.
const (
	// PrimaryRole is for a volume whose image is primary in this cluster.
	PrimaryRole Role = "primary"
	// StandbyRole is for a mirrored volume whose image isn't primary in this cluster.
	StandbyRole Role = "standby"
	// NoRole is for a PVC that isn't mirrored.
	NoRole Role = "none"
)

// VolumeStatus is the state of a volume as the agent of one cluster sees it.
type VolumeStatus struct {
	status.Status

	Role Role
	// ClaimUID is empty if this cluster has no PVC for the volume.
	ClaimUID types.UID
	// IsShadowed is true if another PVC in this cluster shadows the volume. IsOutdatedInUse is true if a pod in this
	// cluster uses the volume, although the other cluster has taken it over by force. Problems describes both.
	IsShadowed, IsOutdatedInUse bool
	// VerificationDue is when the copy should be verified next. It is zero if there is nothing to verify.
	VerificationDue time.Time
	// Points is the state of the volume's recovery points in this cluster.
	Points points.State
}

// Report is the result of a round.
type Report struct {
	// Volumes are sorted by namespace and name.
	Volumes []VolumeStatus
	// Undecided has the number of PVCs without a copy in each namespace about which nobody has decided.
	Undecided map[string]int
	// LastRehearsals says by namespace when the last rehearsal that this cluster has a record of was ready.
	LastRehearsals map[string]time.Time
	// PeerErr says why a pool of the other cluster couldn't be read.
	PeerErr error
	// Err has the other failures that don't concern a single volume.
	Err error
}

// Round does the agent's work once. It only fails if it can't read its own cluster.
func (a *Agent) Round(ctx context.Context) (Report, error) {
	r, err := a.read(ctx)
	if err != nil {
		return Report{}, err
	}
	r.act(ctx)
	if r.hasWritten {
		// The status has to show what the writes have achieved, and not what was wrong before them.
		done := r.work
		if r, err = a.read(ctx); err != nil {
			return Report{}, err
		}
		r.work = done
	}
	r.runPreflight(ctx)
	guardErr := r.guardStandbyClaims(ctx)
	r.observe(ctx)
	r.measureFirstCopies(ctx)
	remapErr := r.followRemaps(ctx)
	r.findGroups(ctx)
	schedulesErr := errors.Join(r.restoreSchedules(ctx), r.noteBlocklisted(ctx))
	pointsErr := r.keepPoints(ctx)
	r.assess(ctx)
	if ctx.Err() != nil {
		// Don't publish the errors that the shutdown has caused as problems of the volumes.
		return Report{}, context.Cause(ctx)
	}
	report := r.publish(ctx)
	report.Err = errors.Join(guardErr, remapErr, schedulesErr, report.Err, pointsErr)
	return report, nil
}

// round is what the agent has seen and done in one round.
type round struct {
	*Agent
	reading *observe.Reading
	now     time.Time
	// volumes are those that the agent reports.
	volumes []*agentVolume
	// work has the result of each action, by the POOL/NAME of its volume.
	work map[string]status.Work
	// hasWritten is true if an action has attempted a write, so that the reading is outdated.
	hasWritten bool
}

// agentVolume is a volume with the results of a round's phases. Its side From is in the agent's cluster, whichever side
// is primary.
type agentVolume struct {
	*volume.Volume
	// pool is nil if the volume isn't in one of the agent's pools. Its images aren't read then.
	pool *observe.Pool
	decision
	// annotation is the value of ConsistencyGroupAnnotation in this cluster, and group is nil outside of a group.
	annotation string
	group      *membership
	// isQueued is true if TakeSets looks after a primary volume, and replacesSchedule if that works.
	isQueued, replacesSchedule bool
	// parts are those of the sets that a copy holds, and partsErr says why they are unknown.
	parts    []group.Part
	partsErr error
	// primarySince is as in records.Image.
	primarySince time.Time
	// firstCopy is nil unless the volume is primary here, and the other cluster is receiving its first copy.
	firstCopy *progress.Estimate
	// The remaining fields are set in the phase assess.
	seen     *observe.Observation
	points   points.State
	rollback rollbackCheck
	status   VolumeStatus
}

// read reads both clusters, and decides what each volume needs. It doesn't change anything.
func (a *Agent) read(ctx context.Context) (*round, error) {
	if a.refusals == nil {
		a.watcher = observe.Watcher{Namespace: a.Namespace, Pools: a.Pools}
		a.refusals = map[string]refusal{}
		a.rollbackChecks = map[string]rollbackCheck{}
	}
	local, peer := a.newClusters()
	reading, err := a.watcher.Read(ctx, local, peer)
	if err != nil {
		return nil, err
	}
	r := &round{Agent: a, reading: reading, now: reading.Time, work: map[string]status.Work{}}
	for _, v := range volume.Filter(reading.Volumes, isReported) {
		pool := reading.PoolOf(v.From)
		r.volumes = append(r.volumes, &agentVolume{Volume: v, pool: pool, decision: decide(v, pool, r.now)})
	}
	return r, nil
}

// newClusters returns both clusters without any objects.
func (a *Agent) newClusters() (local, peer *volume.Inventory) {
	local = volume.NewInventory(volume.Cluster{
		Name: localName, Client: a.Client, RBD: func(string) rbd.Caller { return a.Local },
	})
	local.CannotReadSecrets, local.CannotReadStatefulSets = true, true
	peer = volume.NewInventory(volume.Cluster{Name: peerName, RBD: func(string) rbd.Caller { return a.Peer }})
	peer.IsReadOnly = true
	return local, peer
}
