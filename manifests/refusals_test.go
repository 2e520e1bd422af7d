package manifests

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// kubectl apply --force and Flux's force option delete an object and create it again if its update is refused with the
// reason Invalid, which is the default of a policy. Flux also does so if the message calls something immutable.
func TestNoRefusalMakesAToolDeleteTheObject(t *testing.T) {
	ignore, count := admissionregistrationv1.Ignore, 0
	for _, object := range slices.Concat(installed(t), decoded(t, Agent), decoded(t, KeepAddresses)) {
		switch policy := object.(type) {
		case *admissionregistrationv1.ValidatingAdmissionPolicy:
			for _, validation := range policy.Spec.Validations {
				count++
				require.Equal(t, new(metav1.StatusReasonForbidden), validation.Reason, validation.Message)
				require.NotContains(t, validation.Message+validation.MessageExpression, "immutable")
			}
			// An error in an expression always has the reason Invalid, so it must not reach a tool.
			if !isOnlyForUs(policy) {
				require.Equal(t, &ignore, policy.Spec.FailurePolicy, policy.Name)
			}
		case *admissionregistrationv1.MutatingAdmissionPolicy:
			require.Equal(t, &ignore, policy.Spec.FailurePolicy, policy.Name)
		}
	}
	require.NotZero(t, count)
}

// isOnlyForUs returns whether the policy only sees the requests of one of our ServiceAccounts.
func isOnlyForUs(policy *admissionregistrationv1.ValidatingAdmissionPolicy) bool {
	return slices.ContainsFunc(policy.Spec.MatchConditions, func(c admissionregistrationv1.MatchCondition) bool {
		return strings.HasPrefix(c.Expression, "request.userInfo.username == 'system:serviceaccount:")
	})
}

// The emergency command deletes the objects with the label. It must not lift the limits of the manager's own rights.
func TestExactlyWhatRefusesOtherClientsIsLabeledAsAGuard(t *testing.T) {
	for _, object := range slices.Concat(installed(t), decoded(t, KeepAddresses)) {
		refusesOthers := false
		switch o := object.(type) {
		case *admissionregistrationv1.MutatingWebhookConfiguration:
			refusesOthers = true
		case *admissionregistrationv1.ValidatingAdmissionPolicyBinding:
			refusesOthers = slices.Contains(o.Spec.ValidationActions, admissionregistrationv1.Deny) &&
				!isOnlyForUs(one[*admissionregistrationv1.ValidatingAdmissionPolicy](t, o.Spec.PolicyName))
		}
		require.Equal(t, refusesOthers, object.GetLabels()[v1alpha1.GuardLabel] == "true",
			"%T %s", object, object.GetName())
	}
}
