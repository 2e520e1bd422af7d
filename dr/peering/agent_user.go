package peering

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// agentPools has the sorted data pools of each pool that a volume agent looks after.
type agentPools map[string][]string

// poolsOfAgent returns the pools in the CephClient of a volume agent. A data pool that connect hasn't recorded for one
// of the pools counts for all of them.
func poolsOfAgent(user *unstructured.Unstructured) agentPools {
	var recorded agentPools
	// Without a valid record, the caps alone decide.
	_ = json.Unmarshal([]byte(user.GetAnnotations()[v1alpha1.AgentDataPoolsAnnotation]), &recorded)
	allowed := rook.ClientPools(user, "osd")
	pools := agentPools{}
	for _, pool := range rook.ClientPools(user, "mgr") {
		pools.add(pool, slices.DeleteFunc(recorded[pool],
			func(dataPool string) bool { return !slices.Contains(allowed, dataPool) }))
	}
	unrecorded := without(dataPoolsOfAgent(user), pools.dataPools())
	for pool := range pools {
		pools.add(pool, unrecorded)
	}
	return pools
}

func (p agentPools) add(pool string, dataPools []string) {
	p[pool] = slices.Compact(slices.Sorted(slices.Values(slices.Concat(p[pool], dataPools))))
}

func (p agentPools) names() []string { return slices.Sorted(maps.Keys(p)) }

func (p agentPools) dataPools() (all []string) {
	for _, dataPools := range p {
		all = append(all, dataPools...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// all returns the pools, followed by their data pools.
func (p agentPools) all() []string {
	return slices.Concat(p.names(), without(p.dataPools(), p.names()))
}

// caps returns the same caps as the chart gives an agent with a list of pools.
func (p agentPools) caps() map[string]string {
	grants := func(pools []string) string { return "profile rbd pool=" + strings.Join(pools, ", profile rbd pool=") }
	return map[string]string{"mon": "profile rbd", "osd": grants(p.all()), "mgr": grants(p.names())}
}

func (p agentPools) annotations() map[string]string {
	withDataPools := maps.Clone(p)
	maps.DeleteFunc(withDataPools, func(_ string, dataPools []string) bool { return len(dataPools) == 0 })
	// Lists of strings can always be encoded.
	text, _ := json.Marshal(withDataPools)
	return map[string]string{v1alpha1.AgentDataPoolsAnnotation: string(text)}
}

// without returns the names that aren't among the others.
func without(names, others []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(others, name) })
}

// agentUser is the CephClient with which a volume agent logs in to its own cluster, and the plan for it.
type agentUser struct {
	site Site
	// existing is the CephClient, or nil.
	existing *unstructured.Unstructured
	// isInstalled is true if the cluster has an agent. isOwned is true if connect maintains the CephClient, which
	// otherwise has a list of the user's and is never changed.
	isInstalled, isOwned bool
	// pools are those of the CephClient once the plan is applied.
	pools agentPools
}

// errAgentUnknown means that the cluster may or may not have a volume agent.
var errAgentUnknown = errors.New("you aren't allowed to read Deployment " + v1alpha1.AgentName)

// readAgentUser reads the CephClient of the volume agent, and finds out who maintains it.
func (s Site) readAgentUser(ctx context.Context) (*agentUser, error) {
	existing, err := s.findRookObject(ctx, rook.CephClientKind, v1alpha1.AgentName)
	if err != nil {
		return nil, err
	}
	u := &agentUser{site: s, existing: existing, pools: agentPools{}}
	if existing != nil {
		u.pools = poolsOfAgent(existing)
		u.isOwned = v1alpha1.IsManaged(existing.GetLabels())
	}
	deployment := &appsv1.Deployment{}
	switch err := s.Client.Get(ctx, client.ObjectKey{Namespace: s.Namespace, Name: v1alpha1.AgentName}, deployment); {
	case err == nil:
		u.isInstalled = true
		u.isOwned = !kube.HasFlag(deployment.Spec.Template.Spec, v1alpha1.AgentPoolFlag)
	case apierrors.IsNotFound(err):
		// A CephClient of connect outlasts the uninstallation of the agent.
		u.isInstalled = existing != nil && !u.isOwned
	case apierrors.IsForbidden(err) && existing != nil:
		u.isInstalled = true
	case apierrors.IsForbidden(err):
		return nil, errAgentUnknown
	default:
		return nil, fmt.Errorf("read Deployment %s in %s: %w", v1alpha1.AgentName, s.Name, err)
	}
	return u, nil
}

func (u *agentUser) isBeingDeleted() bool {
	return u.existing != nil && u.existing.GetDeletionTimestamp() != nil
}

// planConnection adds the pools to a CephClient that connect maintains. dataPools are those that the user has named.
func (u *agentUser) planConnection(ctx context.Context, pools, dataPools []string) error {
	if !u.isOwned {
		return nil
	}
	if u.isBeingDeleted() {
		clear(u.pools)
	}
	for _, pool := range pools {
		ofClasses, err := u.site.dataPoolsOfClasses(ctx, pool)
		if err != nil {
			return err
		}
		u.pools.add(pool, slices.Concat(ofClasses, dataPools))
	}
	return nil
}

// planWithdrawal plans to take the pools that lose their peer away from the site's agent. It returns nil if that
// changes nothing, if connect doesn't maintain the CephClient, or if the user isn't allowed to read it.
func planWithdrawal(ctx context.Context, site Site, removals []*Removal) (*agentUser, error) {
	u, err := site.readAgentUser(ctx)
	if apierrors.IsForbidden(err) || errors.Is(err, errAgentUnknown) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if !u.isOwned {
		return nil, nil
	}
	before := len(u.pools)
	for _, r := range removals {
		if r.setup.site.Name == site.Name && r.leavesNoPeer() {
			delete(u.pools, r.pool.Name)
		}
	}
	if len(u.pools) == before {
		return nil, nil
	}
	for pool := range u.pools {
		// A pool that was deleted, or disconnected by other means, must not keep the key alive.
		setup, err := site.findPoolSetup(ctx, pool)
		if err != nil {
			return nil, err
		}
		if !setup.mayHavePeer() {
			delete(u.pools, pool)
		}
	}
	return u, nil
}

// lostPools returns the pools and data pools that the plan takes away from the existing CephClient.
func (u *agentUser) lostPools() []string {
	return without(rook.ClientPools(u.existing, "osd"), u.pools.all())
}

// change describes what write is going to do, or returns "" if there is nothing to do.
func (u *agentUser) change() string {
	const object = "CephClient " + v1alpha1.AgentName
	pools := strings.Join(u.pools.all(), ", ")
	switch {
	case !u.isOwned:
		return ""
	case len(u.pools) == 0:
		return "delete " + object + ", after which the agent idles"
	case u.existing == nil || u.isBeingDeleted():
		return fmt.Sprintf("create %s, which lets the agent use %s", object, pools)
	case !v1alpha1.IsManaged(u.existing.GetLabels()):
		return fmt.Sprintf("adopt %s, which keeps its key and then lets the agent use %s", object, pools)
	case !isClientCurrent(u.existing, u.pools.caps(), u.pools.annotations()):
		return fmt.Sprintf("update %s, which then lets the agent use %s", object, pools)
	}
	return ""
}

// write creates, updates or deletes a CephClient that connect maintains, and waits for Rook. It never replaces the key,
// and doesn't end the agent's sessions, because the agent may hold the lock of an image.
func (u *agentUser) write(ctx context.Context, wait Wait) error {
	if !u.isOwned {
		return nil
	}
	if len(u.pools) == 0 {
		if err := u.site.deleteKey(ctx, v1alpha1.AgentName); err != nil {
			return err
		}
		return u.site.awaitDeletion(ctx, v1alpha1.AgentName, wait)
	}
	if u.isBeingDeleted() {
		if err := u.site.awaitDeletion(ctx, v1alpha1.AgentName, wait); err != nil {
			return err
		}
	}
	if u.change() != "" {
		if err := u.store(ctx); err != nil {
			return fmt.Errorf("write CephClient %s in %s: %w", v1alpha1.AgentName, u.site.Name, err)
		}
	}
	return wait(ctx, func(ctx context.Context) error {
		_, err := u.site.readyClient(ctx, v1alpha1.AgentName)
		return err
	})
}

func (u *agentUser) store(ctx context.Context) error {
	isNew := u.existing == nil || u.isBeingDeleted()
	object := u.site.newRookObject(rook.CephClientKind, v1alpha1.AgentName)
	if !isNew {
		object = u.existing.DeepCopy()
	}
	object.SetLabels(labels.Merge(object.GetLabels(), v1alpha1.ManagedLabels()))
	annotate(object, u.pools.annotations())
	if err := unstructured.SetNestedStringMap(object.Object, u.pools.caps(), "spec", "caps"); err != nil {
		return err
	}
	if isNew {
		return u.site.Client.Create(ctx, object, client.FieldOwner(v1alpha1.Manager))
	}
	return u.site.Client.Patch(ctx, object, client.MergeFrom(u.existing), client.FieldOwner(v1alpha1.Manager))
}
