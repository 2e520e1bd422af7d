// Package records has the state that rook-clusterset keeps in Ceph: its formats, and the requests that read and write
// it. This file lists all of it. The state that is kept in Kubernetes is in the annotations of package v1alpha1.
//
// Almost everything is in the omaps of eight RADOS objects in each mirrored pool. Ceph doesn't mirror those objects,
// and writing them doesn't take the exclusive lock of an image, which could blocklist a node that is briefly away. A
// record can come from the other cluster, so code that reads one has to assume that it may be wrong or malicious.
//
// Seven things belong to an image, and so are kept elsewhere:
//
//   - The metadata of a protected image has its PersistentVolume under v1alpha1.VolumeMetadataKey, which Ceph mirrors
//     with the data. See DecodePV.
//   - It also says how the image's map options were changed. See mapping.Edit.
//   - A mirror snapshot that is a part of a set has a label in that metadata. See rbd.SetLabel.
//   - During a forced failover, a second image has the data to restore, and describes it in its metadata. See
//     rbd.Saved.
//   - For the same time, the volume's image has an alias in place of its name. See rbd.Pool.Hide.
//   - The CSI driver has its own record of each volume, which we write for a copy. See rbd.CSIRecord.
//   - The driver also has metadata in the image that Ceph doesn't mirror, which we write too. See rbd.Restrictions.
package records

import (
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// The volume agent publishes these tables for the agent of the other cluster, and for volume status.
var (
	// Heartbeats has one record, whose key is empty.
	Heartbeats = Table[Heartbeat]{Object: v1alpha1.RecordsObject, Prefix: "agent"}
	// Images describes each mirrored image, by its name.
	Images = Table[Image]{Object: v1alpha1.RecordsObject, Prefix: "volume/"}
	// MissingClaims lists each PVC that should have a copy but doesn't, by NAMESPACE/NAME.
	MissingClaims = Table[Claim]{Object: v1alpha1.RecordsObject, Prefix: "claim/"}
)

// These tables have what a cluster has last learned from its peer, so that it is still there after a disaster.
var (
	// PeerImages is the agent's copy of the peer's Images.
	PeerImages = Table[Image]{Object: v1alpha1.PeerRecordsObject, Prefix: Images.Prefix}
	// PeerMissingClaims is the agent's copy of the peer's MissingClaims. volume protect writes it too.
	PeerMissingClaims = Table[Claim]{Object: v1alpha1.PeerRecordsObject, Prefix: MissingClaims.Prefix}
	// PeerMons has one record, whose key is empty. Only the first of the agent's pools has it.
	PeerMons = Table[Mons]{Object: v1alpha1.PeerRecordsObject, Prefix: "mons"}
	// Restrictions has those of each primary image that has any, by its name, in both clusters. They outlast a copy
	// that is deleted or replaced. The agent and the commands write it.
	Restrictions = Table[rbd.Restrictions]{Object: v1alpha1.PeerRecordsObject, Prefix: "restrictions/"}
)

// These tables have the results of operations, and what they need to continue after an interruption.
var (
	// Verifications has the last comparison of each image with its copy, by the name of the image. The agent, volume
	// verify and a planned failover write it, and both clusters have it.
	Verifications = Table[Verification]{Object: v1alpha1.VerificationsObject}
	// Checkpoints has the agent's unfinished comparisons, by the name of the image, which can't contain a slash.
	Checkpoints = Table[Checkpoint]{Object: v1alpha1.VerificationsObject, Prefix: "checkpoint/"}
	// Remaps has the primary images whose copies can't be trusted yet because of an old mapping, by their names. volume
	// protect and the agent write it.
	Remaps = Table[Remap]{Object: v1alpha1.VerificationsObject, Prefix: "remap/"}
	// Points describes each recovery point by the name of its image, from before that image is created until it has
	// been deleted. The agent, volume failover and the commands that delete points write it.
	Points = Table[Point]{Object: v1alpha1.RecoveryPointsObject}
	// Restores describes the last way back to one of those points, by the name of the volume's image. volume restore
	// and a forced failover write it. It stays until the next forced failover, or until all points are given up.
	Restores = Table[Restore]{Object: v1alpha1.RecoveryPointsObject, Prefix: "restore/"}
	// Rehearsals describes each clone of a rehearsal by NAMESPACE/NAME of its PVC, from before the clone is created
	// until volume end-rehearsal has removed everything.
	Rehearsals = Table[Rehearsal]{Object: v1alpha1.RehearsalsObject}
	// Journal has the last rehearsals and failovers, by KIND/NAMESPACE/ID. Each of those commands adds to it when it
	// ends, in the clusters that it has worked with. Nothing but reports depends on it.
	Journal = Table[Operation]{Object: v1alpha1.JournalObject}
	// Deletions has the ID of each copy that volume resync, unprotect or prune is about to delete permanently, by the
	// name of the image.
	Deletions = Table[string]{Object: v1alpha1.DeletionsObject}
)

// These tables are about the sets of consistency groups. Only the cluster that has written them reads them.
var (
	// LastSets describes the snapshots of each primary image, by its name. The agent and volume rehearse write it.
	LastSets = Table[LastSet]{Object: v1alpha1.SetsObject, Prefix: "last/"}
	// FencedRuns has one record, whose key is empty. A forced failover adds to it before it restarts rbd-mirror.
	FencedRuns = Table[[]MirrorRun]{Object: v1alpha1.SetsObject, Prefix: "fenced"}
)
