package rig

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestStepsAreSelectedByName(t *testing.T) {
	steps := []Step{{name: "clusters"}, {name: "ceph"}, {name: "connect"}}
	for name, tc := range map[string]struct {
		list    string
		want    []string
		wantErr string
	}{
		"no selection":    {},
		"two names":       {list: "clusters,ceph", want: []string{"clusters", "ceph"}},
		"an unknown name": {list: "clusters,1", wantErr: `no step "1"; its steps are clusters, ceph, connect`},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := stepsIn(tc.list, steps)
			if tc.wantErr != "" {
				require.ErrorContains(t, err, tc.wantErr)
				return
			}
			require.NoError(t, err)
			require.Equal(t, tc.want, got)
		})
	}
}
