package rehearse

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// The application of a rehearsal has real data and real settings, so its namespace has to be isolated. The command
// creates a missing namespace with a NetworkPolicy. It never changes a namespace that it hasn't created, because a
// policy would also cut off whatever else runs there.

const (
	namespaceSuffix = "-rehearsal"
	policyName      = "no-egress"
	// policyPage shows the policies of a rehearsal.
	policyPage = advice.Docs + "use/failover.md#the-namespace-of-a-rehearsal"
)

// namespacePlan says what the command has to create before the first PVC.
type namespacePlan struct {
	needsNamespace, needsPolicy bool
}

// newNamespace can't use ManagedLabel, because an admission policy keeps our prefix for the settings of a namespace.
func newNamespace(name string) *corev1.Namespace {
	return &corev1.Namespace{Name: name, Labels: map[string]string{v1alpha1.ManagedByLabel: v1alpha1.Manager}}
}

func isOwn(namespace *corev1.Namespace) bool {
	return namespace.Labels[v1alpha1.ManagedByLabel] == v1alpha1.Manager
}

// newPolicy returns a policy that doesn't let the pods of the namespace open any connection.
func newPolicy(namespace string) *networkingv1.NetworkPolicy {
	return &networkingv1.NetworkPolicy{
		Namespace: namespace, Name: policyName, Labels: v1alpha1.ManagedLabels(),
		Spec: networkingv1.NetworkPolicySpec{PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeEgress}},
	}
}

// NamespaceFor returns the namespace in which a namespace is rehearsed, unless the user chooses one. A name that has to
// be shortened ends with a hash instead of the suffix, so it can't be that of a shorter namespace.
func NamespaceFor(source string) string {
	if name := source + namespaceSuffix; len(name) <= validation.DNS1123LabelMaxLength {
		return name
	}
	sum := sha256.Sum256([]byte(source))
	end := fmt.Sprintf("%s-%x", namespaceSuffix, sum[:8])
	return source[:validation.DNS1123LabelMaxLength-len(end)] + end
}

// checkIsOurs refuses a namespace that the user hasn't chosen, unless it is new or was created for this rehearsal.
func (r rehearser) checkIsOurs(ctx context.Context, pool *volume.Side) error {
	namespace, err := r.target.Namespace(ctx, r.into)
	if err != nil {
		return err
	}
	remedy := fmt.Sprintf("Rehearse namespace %[1]s on its own with -n %[1]s, and choose a namespace with --into",
		r.source)
	if namespace.Name != "" && !isOwn(namespace) {
		return obstacle.Refuse("%s already has a namespace %s, which volume rehearse hasn't created. %s", r.target.Name,
			r.into, remedy)
	}
	stored, err := rehearsalRecords(ctx, pool)
	for key, record := range stored {
		if key.Namespace == r.into && record.Source != r.source {
			return obstacle.Refuse("namespace %s in %s has the rehearsal of another namespace. %s", r.into,
				r.target.Name, remedy)
		}
	}
	return err
}

// settleDoubts refuses the volumes whose namespace won't be isolated, unless the user accepts that. It can ask a
// question, so the command must not hold a lock for which a failover would wait.
func (s *site) settleDoubts(_ context.Context, volumes []*rehearsedVolume) error {
	action := "rehearse with these volumes"
	if !s.isWhole() {
		action += " in namespace " + s.namespaces[0].into
	}
	run.SettleDoubts(s.Runner, volumes, action)
	return nil
}

// checkNamespace fills in the plan, and gives all volumes a doubt if the namespace won't be isolated.
func (r rehearser) checkNamespace(ctx context.Context, volumes []*rehearsedVolume) error {
	if r.isNamespaceMissing(ctx) {
		*r.plan = namespacePlan{needsNamespace: true, needsPolicy: true}
		if err := r.target.Client.Create(ctx, newNamespace(r.into), client.DryRunAll); err != nil {
			return obstacle.Refuse("namespace %s doesn't exist in %s, and can't be created: %w. Have it created "+
				"with the NetworkPolicy from %s", r.into, r.target.Name, err, policyPage)
		}
		return nil
	}
	// If the user may not list namespaces, this one counts as the user's own.
	namespace, _ := r.target.Namespace(ctx, r.into)
	if namespace.DeletionTimestamp != nil {
		return obstacle.Refuse("namespace %s in %s is being deleted. Run this command again when it is gone, or "+
			"choose another namespace with --into", r.into, r.target.Name)
	}
	list := &networkingv1.NetworkPolicyList{}
	err := r.target.Client.List(ctx, list, client.InNamespace(r.into))
	policies := list.Items
	hasPolicy := slices.ContainsFunc(policies, func(p networkingv1.NetworkPolicy) bool { return p.Name == policyName })
	if isOwn(namespace) && !hasPolicy {
		r.plan.needsPolicy = true
		policies = append(policies, *newPolicy(r.into))
	}
	if found := isolationOf(policies); err != nil || !found.isIsolated() {
		doubt := r.describeDoubt(found, err)
		for _, v := range volumes {
			v.AddDoubt(doubt)
		}
	}
	return nil
}

// isNamespaceMissing returns false if that is unknown, because the namespaces can't be listed.
func (r rehearser) isNamespaceMissing(ctx context.Context) bool {
	namespace, err := r.target.Namespace(ctx, r.into)
	return err == nil && namespace.Name == ""
}

// describeDoubt explains why the namespace doesn't count as isolated. listErr is the error of listing its policies.
func (r rehearser) describeDoubt(found isolation, listErr error) volume.Doubt {
	const useNew = "Let the command create an isolated namespace by giving --into a new name, or "
	doubt := volume.Doubt{Kind: volume.NotIsolatedDoubt}
	switch {
	case listErr != nil:
		doubt.Text = fmt.Sprintf("the application might send real mail or write to real backups from namespace %s "+
			"in %s, whose NetworkPolicies can't be listed: %v", r.into, r.target.Name, listErr)
		doubt.Remedy = useNew + "check for yourself that this one has the policy from " + policyPage
	case found.openedBy != "":
		doubt.Text = fmt.Sprintf("NetworkPolicy %s lets pods of namespace %s in %s connect to the outside, so the "+
			"application could send real mail or write to real backups", found.openedBy, r.into, r.target.Name)
		doubt.Remedy = useNew + "replace that policy with the one from " + policyPage
	default:
		doubt.Text = fmt.Sprintf("no NetworkPolicy restricts the egress of all pods of namespace %s in %s, so the "+
			"application could send real mail or write to real backups", r.into, r.target.Name)
		doubt.Remedy = useNew + "add the policy from " + policyPage
	}
	return doubt
}

// createNamespace carries out the plan. The label of the namespace tells the next run to add the policy, if this one
// is interrupted between the two writes.
func (r rehearser) createNamespace(ctx context.Context, volumes []*rehearsedVolume) error {
	s := volumes[0].throwaway
	cluster, owner := s.Cluster, client.FieldOwner(v1alpha1.Manager)
	namespace, policy := "the namespace "+r.into, "the NetworkPolicy "+r.into+"/"+policyName
	if r.IsSummedUp() {
		// The same write of all namespaces shares a line.
		namespace, policy = "the namespace of the rehearsal", "its NetworkPolicy"
	}
	if r.plan.needsNamespace {
		err := r.Change(ctx, s, "create "+namespace, func() error {
			return cluster.Client.Create(ctx, newNamespace(r.into), owner)
		})
		if apierrors.IsAlreadyExists(err) {
			return obstacle.Refuse("somebody else has created namespace %s in %s in the meantime. Run this command "+
				"again", r.into, cluster.Name)
		}
		if err != nil {
			return err
		}
	}
	if !r.plan.needsPolicy {
		return nil
	}
	err := r.Change(ctx, s, "create "+policy, func() error {
		return client.IgnoreAlreadyExists(cluster.Client.Create(ctx, newPolicy(r.into), owner))
	})
	if err != nil {
		return err
	}
	if r.plan.needsNamespace && !r.DryRun {
		where := "namespace " + r.into
		if r.isWhole() {
			where = "the new namespaces"
		}
		r.Inform("If the network plugin of %s enforces NetworkPolicies, the pods of %s can't open any connection, "+
			"not even to each other or to DNS. To allow those, see %s", cluster.Name, where, policyPage)
	}
	return nil
}

// checkInNewNamespace makes up for the check that planObjects has to leave out if the namespace is missing.
func (r rehearser) checkInNewNamespace(ctx context.Context, v *rehearsedVolume) error {
	if !r.plan.needsNamespace {
		return nil
	}
	return v.throwaway.CheckClaimable(ctx)
}

// explainNamespaces says how to delete those of the namespaces that volume rehearse has created. end-rehearsal doesn't
// delete them, because they hold the user's applications.
func (c cleanup) explainNamespaces(ctx context.Context, cluster *volume.Inventory, names []string) {
	own := volume.Filter(names, func(name string) bool {
		// If the user may not list namespaces, there is no advice.
		namespace, _ := cluster.Namespace(ctx, name)
		return isOwn(namespace) && namespace.DeletionTimestamp == nil
	})
	if len(own) == 0 {
		return
	}
	text := fmt.Sprintf("Namespace %s, which volume rehearse has created, stays in %s and can be used for another "+
		"rehearsal. To delete it with everything in it, run", own[0], cluster.Name)
	if len(own) > 1 {
		text = fmt.Sprintf("The %d namespaces that volume rehearse has created stay in %s, and can be used for "+
			"another rehearsal. To delete them with everything in them, run", len(own), cluster.Name)
	}
	c.Advise(text, advice.DeleteNamespace(cluster.Name, own...))
}
