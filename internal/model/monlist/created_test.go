package monlist_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestHasHadDeployment(t *testing.T) {
	for name, c := range map[string]struct {
		highest, id string
		want        bool
	}{
		"the first mon of a new cluster":         {"-1", "a", false},
		"the first mon after its creation":       {"0", "a", true},
		"the next mon":                           {"0", "b", false},
		"an ID below the highest":                {"15", "k", true},
		"the highest ID":                         {"15", "p", true},
		"an ID above the highest":                {"15", "q", false},
		"the ID after z":                         {"25", "aa", false},
		"the ID after z after its creation":      {"26", "aa", true},
		"an ID of two letters above the highest": {"51", "ba", false},
		"maxMonId is empty":                      {"", "a", false},
		"maxMonId is not a number":               {"many", "a", false},
		"an ID that Rook never gives":            {"15", "ext-mon-1", false},
		"an ID that is too long":                 {"15", "abcdefghij", false},
	} {
		t.Run(name, func(t *testing.T) {
			endpoints := &corev1.ConfigMap{Data: map[string]string{rook.EndpointsMaxMonIDKey: c.highest}}
			require.Equal(t, c.want, monlist.HasHadDeployment(endpoints, c.id))
		})
	}
	require.False(t, monlist.HasHadDeployment(nil, "a"))
}
