package inventory_test

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

func TestAuthorOfAMonMove(t *testing.T) {
	const from, to = "10.96.0.1", "242.0.0.1"
	for name, c := range map[string]struct {
		objectUID, deploymentUID types.UID
		at                       string
		want                     inventory.MoveAuthor
	}{
		"the leader has made it":             {"move", "mon", from, inventory.OwnMove},
		"the leader was interrupted":         {"", "mon", from, inventory.UnfinishedMove},
		"it comes from a backup":             {"original", "mon", to, inventory.ForeignMove},
		"it was written by hand":             {"", "", from, inventory.ForeignMove},
		"it is for an earlier Deployment":    {"move", "earlier", from, inventory.ForeignMove},
		"Rook has created the mon once more": {"move", "earlier", to, inventory.OwnMove},
	} {
		t.Run(name, func(t *testing.T) {
			mon := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Name: "rook-ceph-mon-a", UID: "mon"}}
			mon.Spec.Template.Spec.Containers = []corev1.Container{
				{Name: "mon", Args: []string{"--public-addr=" + c.at}},
			}
			move := inventory.Move{
				UID: "move", ObjectUID: c.objectUID, DeploymentUID: c.deploymentUID, To: netip.MustParseAddr(to),
			}
			require.Equal(t, c.want, move.Author(mon))
		})
	}
}
