package rehearse

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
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
	testPage   = advice.Docs + "use/failover.md#the-test-of-the-isolation"
)

// namespacePlan says what the command has to write before the first PVC.
type namespacePlan struct {
	// namespace is nil unless it has to be created.
	namespace   *corev1.Namespace
	needsPolicy bool
	// outdated is our policy from a release in which it let other pods in, or nil.
	outdated *networkingv1.NetworkPolicy
}

// newNamespace takes what admission can ask for from the application's namespace. It can't use ManagedLabel, because an
// admission policy keeps our prefix for the settings of a namespace.
func newNamespace(name string, ofApplication *corev1.Namespace) *corev1.Namespace {
	namespace := pvc.RehearsalNamespace(ofApplication, name)
	metav1.SetMetaDataLabel(&namespace.ObjectMeta, v1alpha1.ManagedByLabel, v1alpha1.Manager)
	return namespace
}

func isOwn(namespace *corev1.Namespace) bool {
	return namespace.Labels[v1alpha1.ManagedByLabel] == v1alpha1.Manager
}

// newPolicy returns a policy that doesn't let the pods of the namespace open any connection, and keeps other pods out.
// It admits the namespace's own pods, so a rule for their egress is enough to let them talk to each other.
func newPolicy(namespace string) *networkingv1.NetworkPolicy {
	ownPods := []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{}}}
	return &networkingv1.NetworkPolicy{
		Namespace: namespace, Name: policyName, Labels: v1alpha1.ManagedLabels(),
		Spec: networkingv1.NetworkPolicySpec{
			PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress, networkingv1.PolicyTypeEgress},
			Ingress:     []networkingv1.NetworkPolicyIngressRule{{From: ownPods}},
		},
	}
}

// ourPolicyAmong returns the policy that has the name of ours, or nil.
func ourPolicyAmong(policies []networkingv1.NetworkPolicy) *networkingv1.NetworkPolicy {
	i := slices.IndexFunc(policies, func(p networkingv1.NetworkPolicy) bool { return p.Name == policyName })
	if i < 0 {
		return nil
	}
	return &policies[i]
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
// An admin who has to create it shows that by giving it our policy.
func (r rehearser) checkIsOurs(ctx context.Context, pool *volume.Side) error {
	namespace, err := r.target.Namespace(ctx, r.into)
	if err != nil {
		return err
	}
	remedy := fmt.Sprintf("Rehearse namespace %[1]s on its own with -n %[1]s, and choose a namespace with --into",
		r.source)
	if namespace.Name != "" && !isOwn(namespace) {
		policies, err := r.policiesOf(ctx, r.into)
		if err != nil {
			return fmt.Errorf("list the NetworkPolicies of namespace %s in %s: %w", r.into, r.target.Name, err)
		}
		if ourPolicyAmong(policies) == nil {
			return obstacle.Refuse("%s already has a namespace %s, which volume rehearse hasn't created. %s. If that "+
				"namespace is only meant for this rehearsal, you can give it the NetworkPolicy %s from %s instead",
				r.target.Name, r.into, remedy, policyName, policyPage)
		}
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

// checkNamespace fills in the plan, and gives all volumes a doubt if the namespace won't be isolated.
func (r rehearser) checkNamespace(ctx context.Context, volumes []*rehearsedVolume) error {
	if r.isNamespaceMissing(ctx) {
		return r.planNamespace(ctx)
	}
	// If the user may not list namespaces, this one counts as the user's own.
	namespace, _ := r.target.Namespace(ctx, r.into)
	if namespace.DeletionTimestamp != nil {
		return obstacle.Refuse("namespace %s in %s is being deleted. Run this command again when it is gone, or "+
			"choose another namespace with --into", r.into, r.target.Name)
	}
	policies, err := r.policiesOf(ctx, r.into)
	switch ours := ourPolicyAmong(policies); {
	case !isOwn(namespace):
	case ours == nil:
		r.plan.needsPolicy = true
		policies = append(policies, *newPolicy(r.into))
	case v1alpha1.IsManaged(ours.Labels) && !slices.Contains(ours.Spec.PolicyTypes, networkingv1.PolicyTypeIngress):
		r.plan.outdated = ours
	}
	r.raise(r.doubtAbout(policies, err), volumes)
	return nil
}

// planNamespace finds a namespace that the API server admits. Admission can require a label of the application's
// namespace, but it can also reserve one for admins, so the second attempt is without them.
func (r rehearser) planNamespace(ctx context.Context) error {
	try := func(ofApplication *corev1.Namespace) error {
		*r.plan = namespacePlan{namespace: newNamespace(r.into, ofApplication), needsPolicy: true}
		return r.target.Client.Create(ctx, r.plan.namespace.DeepCopy(), client.DryRunAll)
	}
	ofApplication, err := r.target.Namespace(ctx, r.source)
	if err != nil {
		return err
	}
	if err = try(ofApplication); err == nil {
		return nil
	}
	if try(&corev1.Namespace{}) != nil {
		return obstacle.Refuse("namespace %s doesn't exist in %s, and can't be created: %w. Have it created with "+
			"what that message asks for, and with the NetworkPolicy %s from %s", r.into, r.target.Name, err,
			policyName, policyPage)
	}
	r.Warn("namespace %s doesn't get the labels and annotations of namespace %s, because %s wouldn't admit them: %v",
		r.into, r.source, r.target.Name, err)
	return nil
}

// isNamespaceMissing returns false if that is unknown, because the namespaces can't be listed.
func (r rehearser) isNamespaceMissing(ctx context.Context) bool {
	namespace, err := r.target.Namespace(ctx, r.into)
	return err == nil && namespace.Name == ""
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
	if r.plan.namespace != nil {
		err := r.Change(ctx, s, "create "+namespace, func() error {
			return cluster.Client.Create(ctx, r.plan.namespace, owner)
		})
		if apierrors.IsAlreadyExists(err) {
			return obstacle.Refuse("somebody else has created namespace %s in %s in the meantime. Run this command "+
				"again", r.into, cluster.Name)
		}
		if err != nil {
			return err
		}
	}
	if old := r.plan.outdated; old != nil {
		updated, wanted := old.DeepCopy(), newPolicy(r.into).Spec
		updated.Spec.PolicyTypes, updated.Spec.Ingress = wanted.PolicyTypes, wanted.Ingress
		return r.Change(ctx, s, "keep other pods out with "+policy, func() error {
			return cluster.Client.Patch(ctx, updated, client.MergeFrom(old), owner)
		})
	}
	if !r.plan.needsPolicy {
		return nil
	}
	return r.Change(ctx, s, "create "+policy, func() error {
		return client.IgnoreAlreadyExists(cluster.Client.Create(ctx, newPolicy(r.into), owner))
	})
}

// checkInNewNamespace makes up for the check that planObjects has to leave out if the namespace is missing.
func (r rehearser) checkInNewNamespace(ctx context.Context, v *rehearsedVolume) error {
	if r.plan.namespace == nil {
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
