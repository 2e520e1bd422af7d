package drtest

import (
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/failback"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/protect"
	"github.com/rook-clusterset/rook-clusterset/dr/prune"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/rebind"
	"github.com/rook-clusterset/rook-clusterset/dr/rehearse"
	"github.com/rook-clusterset/rook-clusterset/dr/resync"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/unprotect"
	"github.com/rook-clusterset/rook-clusterset/dr/verify"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Action runs an operation with the options of a command.
type Action = func(*Command) error

// RunProtect protects east's volumes at the default interval.
func RunProtect(c *Command) error { return ProtectEvery("")(c) }

// ProtectEvery protects east's volumes at the given interval.
func ProtectEvery(interval string) Action {
	return func(c *Command) error {
		if c.Model != nil {
			// The command refuses a schedule that has missed a snapshot.
			c.Model.TakeDueSnapshots()
		}
		choices := protect.Options{Interval: rbd.ParseInterval(interval)}
		return c.Keep(protect.Run(c.T.Context(), c.Options, c.East.Cluster(c), c.West.Cluster(c), choices))
	}
}

// ProtectFlattened is volume protect --flatten.
func ProtectFlattened(c *Command) error {
	return c.Keep(
		protect.Run(c.T.Context(), c.Options, c.East.Cluster(c), c.West.Cluster(c), protect.Options{Flatten: true}))
}

// RunPrune is volume prune west east.
func RunPrune(c *Command) error {
	return c.Keep(prune.Run(c.T.Context(), c.Options, c.West.Cluster(c), c.East.Cluster(c)))
}

// PruneRecent is RunPrune for volumes whose PVCs have only just been deleted.
func PruneRecent(c *Command) error { return RunPrune(c.Accepting(volume.DeletedByMistakeDoubt)) }

// PruneOlderThan is volume prune west east --older-than.
func PruneOlderThan(age time.Duration) Action {
	return func(c *Command) error {
		return c.Keep(prune.RunOlderThan(c.T.Context(), c.Options, c.West.Cluster(c), c.East.Cluster(c), age))
	}
}

// ToWest is a planned failover from east to west.
func ToWest(c *Command) error {
	return c.Keep(failover.Planned(c.T.Context(), c.Options, c.East.Cluster(c), c.West.Cluster(c), c.Choices))
}

// ToEast is a planned failover from west to east.
func ToEast(c *Command) error {
	return c.Keep(failover.Planned(c.T.Context(), c.Options, c.West.Cluster(c), c.East.Cluster(c), c.Choices))
}

// RunUnprotect is volume unprotect east west.
func RunUnprotect(c *Command) error {
	return c.Keep(unprotect.Run(c.T.Context(), c.Options, c.East.Cluster(c), c.West.Cluster(c)))
}

// ForceWest is a forced failover to west.
func ForceWest(c *Command) error {
	return c.Keep(failover.Forced(c.T.Context(), c.Options, c.East.Cluster(c), c.West.Cluster(c), c.Choices))
}

// ForceEast is a forced failover to east.
func ForceEast(c *Command) error {
	return c.Keep(failover.Forced(c.T.Context(), c.Options, c.West.Cluster(c), c.East.Cluster(c), c.Choices))
}

// DiscardEast is a resync that moves east's images to the trash.
func DiscardEast(c *Command) error {
	return c.Keep(resync.Run(c.T.Context(), c.Options, c.West.Cluster(c), c.East.Cluster(c), false))
}

// DeleteEast is a resync that deletes east's images permanently.
func DeleteEast(c *Command) error {
	return c.Keep(resync.Run(c.T.Context(), c.Options, c.West.Cluster(c), c.East.Cluster(c), true))
}

// DeleteWest is a resync that deletes west's images permanently.
func DeleteWest(c *Command) error {
	return c.Keep(resync.Run(c.T.Context(), c.Options, c.East.Cluster(c), c.West.Cluster(c), true))
}

// DiscardWest is a resync that moves west's images to the trash.
func DiscardWest(c *Command) error {
	return c.Keep(resync.Run(c.T.Context(), c.Options, c.East.Cluster(c), c.West.Cluster(c), false))
}

// Despite returns the action with --accept.
func Despite(do Action, kind volume.DoubtKind) Action {
	return func(c *Command) error { return do(c.Accepting(kind)) }
}

var (
	// ForceDamaged is a forced failover to west that accepts a damaged copy.
	ForceDamaged = Despite(ForceWest, volume.DamagedDoubt)
	// ForceUnverified is a forced failover to west that accepts the data of a resumed transfer.
	ForceUnverified = Despite(ForceWest, volume.UnverifiedDoubt)
	// ForceWithoutSet is a forced failover to west that accepts a group without a set.
	ForceWithoutSet = Despite(ForceWest, volume.NoSetDoubt)
	// DiscardNewerWest is DiscardWest, although west has the newer data.
	DiscardNewerWest = Despite(DiscardWest, volume.NewerDataDoubt)
	// DeleteNewerWest is DeleteWest, although west has the newer data.
	DeleteNewerWest = Despite(DeleteWest, volume.NewerDataDoubt)
)

// ForceWestAsOf is a forced failover to west with --as-of.
func ForceWestAsOf(at time.Time) Action {
	return func(c *Command) error {
		// Points are named after the time, which stands still in the model.
		time.Sleep(time.Millisecond)
		choices := failover.Options{Wish: state.Wish{AsOf: at}, Released: c.Choices.Released}
		return c.Keep(failover.Forced(c.T.Context(), c.Options, c.East.Cluster(c), c.West.Cluster(c), choices))
	}
}

// RestoreAsOf is volume restore east west.
func RestoreAsOf(at time.Time) Action { return RestoreWith(state.Wish{AsOf: at}) }

// RestoreWith is like RestoreAsOf, for a time that can be relative.
func RestoreWith(wish state.Wish) Action {
	return func(c *Command) error {
		time.Sleep(time.Millisecond)
		return c.Keep(failover.Restore(c.T.Context(), c.Options, c.East.Cluster(c), c.West.Cluster(c), wish))
	}
}

// FailBack is volume failback east west.
func FailBack(c *Command) error {
	return c.Keep(failback.Run(c.T.Context(), c.Options, c.East.Cluster(c), c.West.Cluster(c), c.Choices))
}

// ProtectToEast protects west's volumes.
func ProtectToEast(c *Command) error {
	return c.Keep(protect.Run(c.T.Context(), c.Options, c.West.Cluster(c), c.East.Cluster(c), protect.Options{}))
}

// ProtectAll protects all PVCs in the namespace shop.
func (w *World) ProtectAll() { w.Command().Must(RunProtect) }

// RehearseAsOf starts a rehearsal of a recovery point in west's namespace trial.
func RehearseAsOf(at time.Time) Action {
	return func(c *Command) error {
		wish := state.Wish{AsOf: at}
		return c.Keep(rehearse.StartAsOf(c.T.Context(), c.Options, "east", c.West.Cluster(c), "trial", wish))
	}
}

// RunRehearse starts a rehearsal in west's namespace trial.
func RunRehearse(c *Command) error {
	return c.Keep(rehearse.Start(c.T.Context(), c.Options, c.East.Cluster(c), c.West.Cluster(c), "trial"))
}

// RehearseAll is volume rehearse east west -A.
func RehearseAll(c *Command) error {
	return c.Keep(rehearse.Start(c.T.Context(), c.Everywhere().Options, c.East.Cluster(c), c.West.Cluster(c), ""))
}

// EndAllRehearsals is volume end-rehearsal west -A.
func EndAllRehearsals(c *Command) error {
	return c.Keep(rehearse.End(c.T.Context(), c.Everywhere().Options, c.West.Cluster(c)))
}

// EndRehearsal ends the rehearsal in west's namespace trial.
func EndRehearsal(c *Command) error {
	c.Namespace = "trial"
	return c.Keep(rehearse.End(c.T.Context(), c.Options, c.West.Cluster(c)))
}

// RebindWest is volume rebind in west.
func RebindWest(c *Command) error { return RebindIn(c.West, c) }

// RebindIn also plays Kubernetes, which marks the PVC a as bound once it names a PersistentVolume that isn't
// reserved for another PVC.
func RebindIn(s *Site, c *Command) error {
	tool := c.AfterWrite
	bind := func() {
		if claim := ClaimNamed("a"); s.Has(claim) && claim.Spec.VolumeName != "" {
			pv := Get(s, &corev1.PersistentVolume{Name: claim.Spec.VolumeName})
			if ref := pv.Spec.ClaimRef; ref.UID != "" && ref.UID != claim.UID {
				return
			}
			claim.Status.Phase = corev1.ClaimBound
			require.NoError(c.T, s.Admin.Status().Update(c.T.Context(), claim))
		}
	}
	c.AfterWrite = func() {
		if tool != nil {
			tool()
		}
		bind()
	}
	bind()
	return c.Keep(rebind.Run(c.T.Context(), c.Options, s.Cluster(c)))
}

// VerifyWith is volume verify with these options, and with the command's rate.
func VerifyWith(choices verify.Options) Action {
	return func(c *Command) error {
		limited := choices
		limited.MaxRate = c.Choices.MaxRate
		return c.Keep(verify.Run(c.T.Context(), c.Options, c.East.Cluster(c), c.West.Cluster(c), limited))
	}
}

var (
	// RunVerify is volume verify.
	RunVerify = VerifyWith(verify.Options{})
	// Repair is volume verify --repair.
	Repair = VerifyWith(verify.Options{Repair: true})
	// RepairWithFill is Repair that also fills ranges which are zeroed in the copy.
	RepairWithFill = VerifyWith(verify.Options{Repair: true, FillZeroed: true})
)
