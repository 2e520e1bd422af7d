package inventory_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

func TestMessageOfAnotherPolicyHasNoCommand(t *testing.T) {
	err := inventory.DeniedWrite("Service", "rook-ceph-osd-0", apierrors.NewBadRequest("set the label `owner`"))
	require.ErrorContains(t, err, "set the label 'owner'")
}

func TestRemedyDependsOnWhoHasDeniedTheWrite(t *testing.T) {
	for name, c := range map[string]struct{ message, want string }{
		"RBAC": {
			`services is forbidden: User "system:serviceaccount:rook-clusterset:rook-clusterset" cannot create`,
			"Add ceph-a to the namespaces of your rook-clusterset installation, and apply it again",
		},
		"our policy": {
			`services "a" is forbidden: ValidatingAdmissionPolicy 'rook-clusterset-services' with binding`,
			"Allow the range in the installation",
		},
		"another policy": {
			`services "a" is forbidden: ValidatingAdmissionPolicy 'owners' with binding`, "Exempt the ServiceAccount",
		},
	} {
		t.Run(name, func(t *testing.T) {
			denial := inventory.Denial{Kind: "Service", Name: "a", Message: c.message}
			require.Contains(t, denial.Remedy("ceph-a"), c.want)
		})
	}
}
