package rehearse

import (
	"context"
	"errors"
	"fmt"
	"slices"

	networkingv1 "k8s.io/api/networking/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// The isolation of a namespace is judged three times: before the first write, when the test of the network has ended,
// and just before the PVCs are created, because controllers add policies to new namespaces. The user is asked at most
// once about each namespace.

func (s *site) policiesOf(ctx context.Context, namespace string) ([]networkingv1.NetworkPolicy, error) {
	list := &networkingv1.NetworkPolicyList{}
	err := s.cluster.Client.List(ctx, list, client.InNamespace(namespace))
	return list.Items, err
}

// doubtAbout returns nil if the policies isolate the namespace. listErr is the error of listing them.
func (r rehearser) doubtAbout(policies []networkingv1.NetworkPolicy, listErr error) *volume.Doubt {
	const useNew = "Let the command create an isolated namespace by giving --into a new name, or "
	doubt := &volume.Doubt{Kind: volume.NotIsolatedDoubt}
	switch found := isolationOf(policies); {
	case listErr != nil:
		doubt.Text = fmt.Sprintf("the application might send real mail or write to real backups from namespace %s "+
			"in %s, whose NetworkPolicies can't be listed: %v", r.into, r.cluster.Name, listErr)
		doubt.Remedy = useNew + "check for yourself that this one has the policy from " + policyPage
	case found.openedBy != "":
		doubt.Text = fmt.Sprintf("NetworkPolicy %s lets pods of namespace %s in %s connect to the outside, so the "+
			"application could send real mail or write to real backups", found.openedBy, r.into, r.cluster.Name)
		doubt.Remedy = useNew + "replace that policy with the one from " + policyPage
		if r.plan.namespace != nil {
			doubt.Remedy = "Something gives that policy to new namespaces, so exempt this one, delete the policy, " +
				"and run this command again"
		}
	case !found.restrictsAllPods:
		doubt.Text = fmt.Sprintf("no NetworkPolicy restricts the egress of all pods of namespace %s in %s, so the "+
			"application could send real mail or write to real backups", r.into, r.cluster.Name)
		doubt.Remedy = useNew + "add the policy from " + policyPage
	default:
		return nil
	}
	return doubt
}

// raise gives all volumes the doubt, unless it is nil. The namespace then has to wait for settleDoubts, unless the user
// has already accepted that it isn't isolated.
func (r rehearser) raise(doubt *volume.Doubt, volumes []*rehearsedVolume) {
	if doubt == nil || slices.Contains(volumes[0].Doubts, *doubt) {
		return
	}
	// A volume that has an earlier doubt wouldn't have come this far if the user hadn't accepted that one.
	isAccepted := len(volumes[0].Doubts) > 0 || slices.Contains(r.AcceptedDoubts, doubt.Kind)
	for _, v := range volumes {
		v.AddDoubt(*doubt)
		v.hasOpenDoubt = !isAccepted
	}
	if isAccepted {
		r.Warn("%s.", doubt.Text)
	}
}

// settleDoubts refuses the volumes whose namespace won't be isolated, unless the user accepts that. It can ask a
// question, so the command must not hold a lock for which a failover would wait.
func (s *site) settleDoubts(_ context.Context, volumes []*rehearsedVolume) error {
	action := "rehearse with these volumes"
	if !s.isWhole() {
		action += " in namespace " + s.namespaces[0].into
	}
	open := volume.Filter(volumes, (*rehearsedVolume).isInDoubt)
	run.SettleDoubts(s.Runner, open, action)
	for _, v := range open {
		v.hasOpenDoubt = false
	}
	return nil
}

// checkIsolation waits for the test of the network, and judges the namespace as it is then.
func (r rehearser) checkIsolation(ctx context.Context, volumes []*rehearsedVolume) error {
	ofTest, err := r.awaitTest(ctx)
	if err != nil {
		return err
	}
	doubt := r.doubtAbout(r.policiesOf(ctx, r.into))
	if doubt == nil {
		doubt = ofTest
	}
	r.raise(doubt, volumes)
	return nil
}

// checkStillIsolated is the last step before the PVCs. The command can hold a lock by then, so it doesn't ask.
func (r rehearser) checkStillIsolated(ctx context.Context, volumes []*rehearsedVolume) error {
	policies, err := r.policiesOf(ctx, r.into)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	doubt := r.doubtAbout(policies, err)
	r.raise(doubt, volumes)
	var errs []error
	for _, v := range volume.Filter(volumes, (*rehearsedVolume).isInDoubt) {
		errs = append(errs, volume.FailureOf(v, obstacle.Refuse("%s. The command hasn't created its PVC, and volume "+
			"end-rehearsal removes its clone. To go ahead despite that, add --accept=%s. %s", doubt.Text, doubt.Kind,
			doubt.Remedy)))
	}
	if len(volumes[0].Doubts) == 0 && r.plan.namespace != nil && firstAllowing(policies) == "" {
		where := "namespace " + r.into
		if r.isWhole() {
			where = "the new namespaces"
		}
		r.Inform("The test has shown that %s enforces NetworkPolicies. Ours doesn't let the pods of %s open any "+
			"connection, not even to each other or to DNS. To allow those, see %s", r.cluster.Name, where, policyPage)
	}
	return errors.Join(errs...)
}
