package inventory_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
)

func TestMessageOfAnotherPolicyHasNoCommand(t *testing.T) {
	err := inventory.DeniedWrite("Service", "rook-ceph-osd-0", apierrors.NewBadRequest("set the label `owner`"))
	require.ErrorContains(t, err, "set the label 'owner'")
}
