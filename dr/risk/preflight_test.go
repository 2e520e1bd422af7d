package risk

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

func TestPreflightNamesWhatHasToChange(t *testing.T) {
	v := func(major, minor, patch int) rbd.Version {
		return rbd.Version{Major: major, Minor: minor, Patch: patch}
	}
	newest := v(20, 2, 4)
	for name, c := range map[string]struct {
		daemon, client rbd.Version
		python         string
		missing        []string
		want           []string
	}{
		"a new cluster":                      {daemon: newest, client: newest},
		"an old cluster with a newer client": {daemon: v(18, 2, 7), client: newest},
		"a toolbox that can't read new keys": {
			daemon: newest, client: v(20, 2, 1), want: []string{"toolbox has Ceph 20.2.1, which can't log in"},
		},
		"a cluster that has no new keys either": {daemon: v(20, 2, 3), client: v(20, 2, 1)},
		"a toolbox that can't clone a mirror snapshot": {
			daemon: v(20, 2, 3), client: v(18, 2, 7), want: []string{"has Ceph 18.2.7, which is an older release"},
		},
		"an old Python": {
			daemon: newest, client: newest, python: "3.6.8", want: []string{"has Python 3.6.8, but needs 3.9"},
		},
		"a Python with a two-digit minor version": {daemon: newest, client: newest, python: "3.12.9"},
		"a missing function": {
			daemon: newest, client: newest, missing: []string{"IoCtx::mapext"}, want: []string{"lacks IoCtx::mapext"},
		},
		"a cluster with known faults": {
			daemon: v(19, 2, 2), client: v(19, 2, 2), want: []string{"Upgrade the CephCluster"},
		},
		"only the toolbox has known faults": {
			daemon: v(19, 2, 3), client: v(19, 2, 0),
			want: []string{"toolbox has Ceph 19.2.0, which can crash", "tested with Ceph 19"},
		},
		"an untested release": {
			daemon: v(21, 2, 0), client: v(21, 2, 1), want: []string{"tested with Ceph 21"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := rbd.Preflight{
				Daemons: []rbd.Version{c.daemon}, Client: c.client, Python: c.python, Missing: c.missing,
			}
			warnings := ToolboxWarnings(p, "west")
			require.Len(t, warnings, len(c.want))
			for i, want := range c.want {
				require.Contains(t, strings.Join([]string{warnings[i].Text, warnings[i].Remedy}, " "), want)
			}
		})
	}
}
