package peering

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/internal/state/peertoken"
)

// Disconnection is the plan to stop mirroring pools to a peer.
type Disconnection struct {
	// Removals has an entry for each pool in each site, even if nothing is left to remove there.
	Removals []*Removal
	// Revocations has an entry for each site whose volume agent keys are affected.
	Revocations []*Revocation
}

// PlanDisconnection plans how to disconnect the pools, without writing anything. sites has both clusters, or only the
// remaining one if its peer is lost. The error is a LastCopiesError if a pool has a copy that is at risk and that
// givenUp doesn't name.
func PlanDisconnection(ctx context.Context, sites []Site, pools, givenUp []string) (Disconnection, error) {
	var removals []*Removal
	for _, pool := range slices.Compact(slices.Sorted(slices.Values(pools))) {
		for i, site := range sites {
			var peer *Site
			if len(sites) == 2 {
				peer = &sites[1-i]
			}
			r, err := newRemoval(ctx, site, peer, pool)
			if err != nil {
				return Disconnection{}, err
			}
			if len(r.Changes()) > 0 {
				if err := site.CheckLastCopies(ctx, pool, peer, givenUp); err != nil {
					return Disconnection{}, err
				}
			}
			removals = append(removals, r)
		}
	}
	revocations, err := planRevocations(ctx, removals)
	if err != nil {
		return Disconnection{}, err
	}
	return Disconnection{Removals: removals, Revocations: revocations}, nil
}

// Apply removes the peer from the pools, and then revokes the access of the peer's volume agent. After an error or an
// interruption, it is safe to plan and apply again.
func (d Disconnection) Apply(ctx context.Context, wait Wait) error {
	if err := applyRemovals(ctx, d.Removals, wait); err != nil {
		return err
	}
	for _, r := range d.Revocations {
		if err := r.apply(ctx, wait); err != nil {
			return err
		}
	}
	return nil
}

// Removal is the plan to remove a peer from one pool in one cluster. It doesn't delete any images, although the pool's
// next peer can make Ceph do so (see CheckLastCopies).
type Removal struct {
	setup poolSetup
	pool  Resource
	// peerNames has the peer's fsid and site name. It is empty if the peer is lost, and then any peer matches.
	peerNames []string
	// removedSecrets are the names to remove from secretNames. records are the keys to remove from the ConfigMap in
	// which the issued tokens are recorded.
	removedSecrets, records []string
	// hasClient is true if the peer has a CephClient for the pool.
	hasClient bool
}

func (r *Removal) String() string { return fmt.Sprintf("%s in %s", r.pool, r.setup.site.Name) }

// newRemoval finds everything that the site has stored about its peer for a pool, without writing anything. peer is nil
// if that cluster is lost. It then can't be identified, so the pool must not have any other peers.
func newRemoval(ctx context.Context, site Site, peer *Site, pool string) (*Removal, error) {
	setup, err := site.readPoolSetup(ctx, pool)
	if err != nil {
		return nil, err
	}
	r := &Removal{setup: setup, pool: Resource{Kind: PoolKind, Name: pool}}
	peerID := ""
	switch {
	case setup.cephErr != nil:
		return nil, fmt.Errorf("%s: %w", r, setup.cephErr)
	case peer != nil:
		peerID = peer.ID
		if r.peerNames, err = peer.Toolbox.fsidAndSiteName(ctx, pool); err != nil {
			return nil, fmt.Errorf("identify %s. If it is gone, omit its context: %w", peer.Name, err)
		}
	case len(setup.mirror.Peers) > 1 || len(setup.secretNames) > 1:
		return nil, fmt.Errorf("%s has several peers: first disconnect the ones that are still running, with both "+
			"contexts", r)
	}
	for _, name := range setup.secretNames {
		var token Token
		if secret := setup.secrets[name]; secret != nil {
			token, _ = ParseToken(secret.Data[tokenKey])
		} else if !slices.Contains(setup.missing, name) {
			return nil, fmt.Errorf("%s lists Secret %s, which you don't have permission to read", r, name)
		}
		if r.isPeer(token.field(fsidField)) || slices.Contains(setup.missing, name) {
			r.removedSecrets = append(r.removedSecrets, name)
		}
	}
	peerClient, err := site.findPeerClient(ctx, pool)
	if err != nil {
		return nil, err
	}
	r.hasClient = peerClient != nil && r.isPeer(peerClient.GetAnnotations()[v1alpha1.PeerFSIDAnnotation])
	return r, r.findRecords(ctx, peerID)
}

// findRecords finds the records of the tokens that the peer with this ID has for the pool, or of all if it is empty.
func (r *Removal) findRecords(ctx context.Context, peerID string) error {
	site, records := r.setup.site, r.recordsObject()
	if err := site.Client.Get(ctx, client.ObjectKeyFromObject(records), records); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("read ConfigMap %s in %s: %w", records.Name, site.Name, err)
	}
	r.records = peertoken.PoolKeys(records, r.pool.Name, peerID)
	return nil
}

// fsidAndSiteName returns the two names by which a peer can know this cluster.
func (run Toolbox) fsidAndSiteName(ctx context.Context, pool string) ([]string, error) {
	var cluster struct {
		FSID string `json:"fsid"`
	}
	if err := run.decode(ctx, &cluster, "ceph", "fsid", "--format=json"); err != nil {
		return nil, err
	}
	info, err := run.poolInfo(ctx, pool)
	if err != nil {
		return nil, err
	}
	return []string{cluster.FSID, cmp.Or(info.Site, cluster.FSID)}, nil
}

func (r *Removal) isPeer(name string) bool {
	return len(r.peerNames) == 0 || slices.Contains(r.peerNames, name)
}

// leavesNoPeer returns whether the pool has no other peer than the one that is removed.
func (r *Removal) leavesNoPeer() bool {
	isOther := func(peer rbd.MirrorPeer) bool { return !r.isPeer(peer.Site) }
	return len(r.remaining()) == 0 && !slices.ContainsFunc(r.setup.mirror.Peers, isOther)
}

func (r *Removal) recordsObject() *corev1.ConfigMap {
	return &corev1.ConfigMap{
		Namespace: r.setup.site.Namespace, Name: v1alpha1.PeerTokensName,
	}
}

// isCreatedByConnect returns whether connect created the Secret, which may be nil. connect only sets a Secret's type
// when it creates the Secret, so the field manager of the type tells us.
func isCreatedByConnect(secret *corev1.Secret) bool {
	return secret != nil && slices.ContainsFunc(secret.ManagedFields, func(entry metav1.ManagedFieldsEntry) bool {
		return entry.Manager == v1alpha1.Manager && entry.FieldsV1 != nil &&
			strings.Contains(entry.FieldsV1.String(), "f:type")
	})
}

func (r *Removal) secretChanges() (changes []string) {
	for _, name := range r.removedSecrets {
		if isCreatedByConnect(r.setup.secrets[name]) {
			changes = append(changes, "delete Secret "+name)
		}
		changes = append(changes, "remove "+name+" from secretNames")
	}
	return changes
}

// Changes returns a phrase for each change that the removal would make. It is empty if the peer is already gone.
func (r *Removal) Changes() []string {
	changes := r.secretChanges()
	if r.hasClient {
		changes = append(changes, "delete CephClient "+rbd.PeerClient(r.pool.Name)+", which revokes the peer's key")
	}
	for _, peer := range r.setup.mirror.Peers {
		if r.isPeer(peer.Site) {
			changes = append(changes, "remove the peer "+peer.Site+" in Ceph")
		}
	}
	for _, key := range r.records {
		changes = append(changes, "remove the record "+key)
	}
	if len(changes) > 0 {
		changes = append(changes, "restart rbd-mirror")
	}
	return changes
}

// applyRemovals carries out the removals. Each step finishes in both clusters before the next one starts, because one
// cluster could otherwise undo the other's step: both Rook's import and a running rbd-mirror add their own cluster to
// the other cluster's peers. For the same reason, the peers are removed a second time after the restart. The keys are
// revoked after the restart, which lets the daemons finish their transfers.
func applyRemovals(ctx context.Context, removals []*Removal, wait Wait) error {
	removals = slices.DeleteFunc(slices.Clone(removals), func(r *Removal) bool { return len(r.Changes()) == 0 })
	restarted := map[string]bool{}
	restart := func(r *Removal, ctx context.Context) error {
		if restarted[r.setup.site.Name] {
			return nil
		}
		restarted[r.setup.site.Name] = true
		return r.restart(ctx, wait)
	}
	awaitRook := func(r *Removal, ctx context.Context) error { return wait(ctx, r.checkImportStopped) }
	revoke := func(r *Removal, ctx context.Context) error {
		if !r.hasClient {
			return nil
		}
		return r.setup.site.revoke(ctx, rbd.PeerClient(r.pool.Name), wait)
	}
	for _, step := range []func(*Removal, context.Context) error{
		(*Removal).noteExposure, (*Removal).removeSecrets, awaitRook, (*Removal).removePeers, restart, revoke,
		(*Removal).removePeers, awaitRook, (*Removal).removeMark, (*Removal).removeRecords,
	} {
		for _, r := range removals {
			if err := step(r, ctx); err != nil {
				return fmt.Errorf("disconnect %s: %w", r, err)
			}
		}
	}
	return nil
}

// noteExposure records if the peer keeps Rook's key for all pools.
func (r *Removal) noteExposure(ctx context.Context) error {
	access, err := rbd.ReadPeerAccess(ctx, r.setup.site.RBD)
	if err != nil {
		return fmt.Errorf("read the keys of the peers: %w", err)
	}
	if !slices.Contains(access.PoolsWithSharedKey(), r.pool.Name) {
		return nil
	}
	return r.setup.site.noteExposure(ctx)
}

// removeMark lets the pool's next mirror be two-way.
func (r *Removal) removeMark(ctx context.Context) error {
	return r.setup.site.markWayBack(ctx, r.pool.Name, false)
}

func (r *Removal) remaining() []string {
	return slices.DeleteFunc(slices.Clone(r.setup.secretNames),
		func(name string) bool { return slices.Contains(r.removedSecrets, name) })
}

// removeSecrets deletes the Secrets that connect created, and then takes the peer's Secrets out of secretNames. In the
// opposite order, the run after an interruption would no longer find the Secrets.
func (r *Removal) removeSecrets(ctx context.Context) error {
	if len(r.removedSecrets) == 0 {
		return nil
	}
	for _, name := range r.removedSecrets {
		if secret := r.setup.secrets[name]; isCreatedByConnect(secret) {
			if err := r.setup.site.Client.Delete(ctx, secret); client.IgnoreNotFound(err) != nil {
				return fmt.Errorf("delete Secret %s: %w", name, err)
			}
		}
	}
	return r.setup.site.writeSecretNames(ctx, r.pool, r.setup.secretNames, r.remaining())
}

// checkImportStopped returns a PendingError until Rook has reconciled the new secretNames. Before that, Rook could
// still import the removed token.
func (r *Removal) checkImportStopped(ctx context.Context) error {
	object, err := r.setup.site.rookObject(ctx, string(PoolKind), r.pool.Name)
	if err != nil {
		return err
	}
	if sets.New(secretNamesOf(object)...).HasAny(r.removedSecrets...) {
		return fmt.Errorf("another client, such as a GitOps tool, has restored secretNames. %s", revertedListRemedy)
	}
	_, err = r.setup.site.reconciled(ctx, r.pool)
	return err
}

func (r *Removal) removePeers(ctx context.Context) error {
	run := r.setup.site.Toolbox
	peers, err := run.poolPeers(ctx, r.pool.Name)
	if err != nil {
		return err
	}
	for _, peer := range peers {
		if !r.isPeer(peer.Site) {
			continue
		}
		// This can take a long time, because Ceph also updates every mirror snapshot of every image.
		_, err := run(toolbox.WithRequestTimeout(ctx, time.Hour), nil, "rbd", "mirror", "pool", "peer", "remove",
			r.pool.Name, peer.UUID)
		if err != nil {
			return err
		}
	}
	return nil
}

// restart restarts rbd-mirror, which would otherwise keep waiting for a dead peer and never copy from the next one.
func (r *Removal) restart(ctx context.Context, wait Wait) error {
	pods, err := r.setup.site.rbdMirror().Pods(ctx)
	if err != nil {
		return err
	}
	if len(pods) == 0 {
		return nil
	}
	return r.setup.site.restartPods(ctx, pods, wait)
}

func (r *Removal) removeRecords(ctx context.Context) error {
	for _, key := range r.records {
		patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"data":{%q:null}}`, key))
		if err := r.setup.site.Client.Patch(ctx, r.recordsObject(), patch,
			client.FieldOwner(v1alpha1.Manager)); err != nil {
			return fmt.Errorf("remove the record %s: %w", key, err)
		}
	}
	return nil
}
