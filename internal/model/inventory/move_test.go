package inventory_test

import (
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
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
			mon := &appsv1.Deployment{Name: "rook-ceph-mon-a", UID: "mon"}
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

func TestReadMoveToleratesMalformedFields(t *testing.T) {
	for name, c := range map[string]struct {
		field string
		value any
		// change turns the well-formed move into the expected one. It is nil if the MonMove has to be ignored.
		change func(*inventory.Move)
	}{
		"all fields are valid":     {"mon", "a", func(*inventory.Move) {}},
		"a field is unknown":       {"future", int64(1), func(*inventory.Move) {}},
		"the time is invalid":      {"since", "yesterday", func(m *inventory.Move) { m.Since = time.Time{} }},
		"the cause isn't a string": {"returnCause", true, func(m *inventory.Move) { m.ReturnCause = "" }},
		"an address is invalid":    {"to", "999.0.0.1", nil},
		"an address is null":       {"from", nil, nil},
	} {
		t.Run(name, func(t *testing.T) {
			spec := map[string]any{
				"mon": "a", "from": "10.96.0.1", "to": "242.0.0.1", "since": "2026-03-01T13:00:00+01:00",
				"returnCause": "no quorum", "objectUID": "original", "deploymentUID": "mon",
			}
			spec[c.field] = c.value
			got := inventory.ReadMove(&unstructured.Unstructured{Object: map[string]any{
				"metadata": map[string]any{"uid": "move", "resourceVersion": "7"}, "spec": spec,
			}})
			if c.change == nil {
				require.Nil(t, got)
				return
			}
			want := &inventory.Move{
				Mon: "a", From: netip.MustParseAddr("10.96.0.1"), To: netip.MustParseAddr("242.0.0.1"),
				Since: time.Date(2026, time.March, 1, 12, 0, 0, 0, time.UTC), ReturnCause: "no quorum",
				UID: "move", Version: "7", ObjectUID: "original", DeploymentUID: "mon",
			}
			c.change(want)
			require.Equal(t, want, got)
		})
	}
}
