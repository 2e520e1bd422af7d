package check

import (
	"context"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/manifests"
)

// checkPolicies finds missing ValidatingAdmissionPolicies.
func checkPolicies(ctx context.Context, e *Env) (outcome.Outcome, error) {
	wanted, err := denyingPolicies()
	if err != nil {
		return outcome.Outcome{}, err
	}
	policies := &admissionregistrationv1.ValidatingAdmissionPolicyList{}
	if err := e.Client.List(ctx, policies); err != nil {
		return outcome.Outcome{}, kube.Failed(err, "list the ValidatingAdmissionPolicies")
	}
	bindings := &admissionregistrationv1.ValidatingAdmissionPolicyBindingList{}
	if err := e.Client.List(ctx, bindings); err != nil {
		return outcome.Outcome{}, kube.Failed(err, "list the ValidatingAdmissionPolicyBindings")
	}
	return e.lacking("policies", policiesOutcome(e.Installer, wanted, policies.Items, bindings.Items)), nil
}

// denyingPolicies returns the names of the shipped policies that deny requests. Nothing depends on one that only warns.
func denyingPolicies() (names []string, _ error) {
	shipped, err := objectsOf(manifests.Install)
	if err != nil {
		return nil, err
	}
	for _, object := range shipped {
		policy, _, _ := unstructured.NestedString(object.Object, "spec", "policyName")
		actions, _, _ := unstructured.NestedStringSlice(object.Object, "spec", "validationActions")
		if slices.Contains(actions, string(admissionregistrationv1.Deny)) {
			names = append(names, policy)
		}
	}
	return names, nil
}

func policiesOutcome(
	installer advice.Installer, wanted []string, policies []admissionregistrationv1.ValidatingAdmissionPolicy,
	bindings []admissionregistrationv1.ValidatingAdmissionPolicyBinding,
) outcome.Outcome {
	var missing []string
	for _, name := range wanted {
		exists := slices.ContainsFunc(policies, func(p admissionregistrationv1.ValidatingAdmissionPolicy) bool {
			return p.Name == name
		})
		denies := slices.ContainsFunc(bindings, func(b admissionregistrationv1.ValidatingAdmissionPolicyBinding) bool {
			return b.Spec.PolicyName == name && slices.Contains(b.Spec.ValidationActions, admissionregistrationv1.Deny)
		})
		if !exists || !denies {
			missing = append(missing, name)
		}
	}
	if len(missing) > 0 {
		return outcome.Fail(installer.Reapply(),
			"these ValidatingAdmissionPolicies are missing or aren't enforced: %s",
			strings.Join(missing, ", "))
	}
	return outcome.Pass("all %d admission policies are enforced", len(wanted))
}

// checkWrites reports writes of the leader that the API server denies.
func checkWrites(_ context.Context, e *Env) (outcome.Outcome, error) {
	supported, err := e.supported()
	if err != nil {
		return outcome.Outcome{}, err
	}
	for _, s := range supported {
		if len(s.Denied) > 0 {
			first := &s.Denied[0]
			return outcome.Fail(first.Remedy(s.Namespace)+".",
				"the API server doesn't let rook-clusterset write %s %s/%s (denied objects in total: %d): %s",
				first.Kind, s.Namespace, first.Name, len(s.Denied), first.Message), nil
		}
	}
	return outcome.Pass("the API server accepts rook-clusterset's writes"), nil
}
