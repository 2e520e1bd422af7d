package agent

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// The volume agent keeps the labeled PVCs of one cluster protected. It can write to its own cluster and its own pools,
// and it can read the pools of the other cluster. The two agents therefore talk through records in those pools, and
// each of them runs one half of the steps of protect. A round goes like this:
//
//	observe  It reads the objects and the images of its cluster, and the images and records of the peer.
//	tend     For a primary image, it keeps the PV's annotations and the schedule current. For a copy, it applies the
//	         peer's record to the standby PV and PVC. It does neither in a split-brain.
//	start    It begins the first copy of a few PVCs that ask for protection.
//	publish  It lists the standby PVCs for the admission policy that guards them, writes its own records, and keeps a
//	         copy of the peer's for a forced failover.
//
// Each round starts from what it finds, so a kill at any point leaves nothing to clean up. The agent never promotes,
// demotes, resyncs or deletes an image. agent_verify.go has the verification, which runs beside the rounds.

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

// Agent is the volume agent of one cluster. Round and VerifyNext may run at the same time, but each of them only once.
type Agent struct {
	Options

	Client client.Client
	// Local reaches the Ceph cluster in Namespace, and Peer that of the other cluster.
	Local, Peer rbd.Caller
	// Print logs a line. It has to be safe for concurrent use.
	Print func(line string)

	// pools and refusals are what Round remembers. refusals has the volumes that it couldn't start, by POOL/NAME.
	pools    map[string]*poolMemory
	refusals map[string]refusal

	mu    sync.Mutex
	locks volume.LockWatch
	// due are the volumes that the last round has found due for verification, the most urgent first. attempts has the
	// last verification of each by its POOL/NAME.
	due      []dueVolume
	attempts map[string]attempt
}

// Role says what a volume is in the agent's cluster.
type Role string

// The values of Role.
const (
	PrimaryRole Role = "primary"
	StandbyRole Role = "standby"
	// NoRole is for a PVC that isn't mirrored.
	NoRole Role = "none"
)

// VolumeStatus is the state of a volume as the agent of one cluster sees it. Unlike in the command status, a copy that
// is too old or differs doesn't change the State.
type VolumeStatus struct {
	status.Status

	Role Role
	// PersistentVolume is empty for a PVC that isn't bound, and ClaimUID if this cluster has no PVC for the volume.
	PersistentVolume string
	ClaimUID         types.UID
	// IsHidden is true if another PVC in this cluster hides the volume. IsOutdatedInUse is true if a pod in this
	// cluster uses the volume, although the other cluster has taken it over by force. Problems describes both.
	IsHidden, IsOutdatedInUse bool
	// VerificationDue is when the copy should be verified next. It is zero if there is nothing to verify.
	VerificationDue time.Time
}

// Report is the result of a round.
type Report struct {
	// Volumes are sorted by namespace and name.
	Volumes []VolumeStatus
	// PeerErr says why a pool of the other cluster couldn't be read.
	PeerErr error
	// Err has the other failures that don't concern a single volume.
	Err error
}

// Round does the agent's work once. It only fails if it can't read its own cluster, and has then changed nothing.
func (a *Agent) Round(ctx context.Context) (Report, error) {
	w, err := a.observe(ctx)
	if err != nil {
		return Report{}, err
	}
	// One volume at a time keeps each lock short, and the load low.
	for _, v := range w.volumes {
		w.tend(ctx, v)
	}
	w.startFirstCopies(ctx)
	if ctx.Err() != nil {
		// The records would blame the volumes for the shutdown.
		return Report{}, context.Cause(ctx)
	}
	var report Report
	for _, v := range w.volumes {
		if status, isShown := w.conclude(v); isShown {
			report.Volumes = append(report.Volumes, status)
		}
	}
	report.Err = w.guardStandbyClaims(ctx)
	for _, pool := range w.pools {
		report.PeerErr = errors.Join(report.PeerErr, pool.peerErr)
		report.Err = errors.Join(report.Err, pool.err, w.publish(ctx, pool))
	}
	w.queueVerifications()
	return report, nil
}

// round is what the agent has seen in one round.
type round struct {
	*Agent

	now         time.Time
	local, peer *volume.Inventory
	pools       []*poolState
	volumes     []*agentVolume
	// mirrorRestarted is when an rbd-mirror of this cluster last started or was killed.
	mirrorRestarted time.Time
}

// agentVolume is a volume in a round. Its side from is in the agent's cluster, whichever side is primary.
type agentVolume struct {
	*volume.Volume

	// pool is nil unless the volume is in one of the agent's pools.
	pool   *poolState
	status VolumeStatus
	// asks is true if the PVC asks for protection, and isWaiting if it still waits for its first copy.
	asks, isWaiting bool
	// isIgnored is true for a volume that isn't the agent's business.
	isIgnored bool
	// isVerifiable is true if the agent may compare the volume with its copy.
	isVerifiable bool
}

// newClusters returns both clusters without any objects.
func (a *Agent) newClusters() (local, peer *volume.Inventory) {
	local = volume.NewInventory(
		volume.Cluster{Name: localName, Client: a.Client, RBD: func(string) rbd.Caller { return a.Local }})
	local.CannotReadSecrets = true
	peer = volume.NewInventory(volume.Cluster{Name: peerName, RBD: func(string) rbd.Caller { return a.Peer }})
	peer.IsReadOnly = true
	return local, peer
}

// fromPeer returns a message that the other agent has written, as this one would say it.
func fromPeer(message string) string {
	return strings.NewReplacer(localName, peerName, peerName, localName).Replace(message)
}

func (w *round) poolOf(s *volume.Side) *poolState {
	i := slices.IndexFunc(w.pools, func(p *poolState) bool { return p.local.PoolName == s.PoolName })
	if i < 0 || !s.Cluster.IsReadOnly && s.RookNamespace != w.Namespace {
		return nil
	}
	return w.pools[i]
}

// newStatus returns the status of a volume about which nothing is known yet.
func newStatus(v *volume.Volume) VolumeStatus {
	status := VolumeStatus{
		Status: status.Status{Namespace: v.Key.Namespace, Claim: v.Key.Name, Image: v.ImageSpec()}, Role: NoRole,
	}
	for _, s := range v.Reversed().Sides() {
		if s.PV != nil {
			status.PersistentVolume = s.PV.Name
		}
	}
	return status
}
