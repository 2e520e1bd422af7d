package plugin

import (
	"bytes"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

func TestConnectNeedsTwoClustersAndAPool(t *testing.T) {
	for args, want := range map[string]string{
		"east --pool a":                   "specify the kubeconfig contexts of two different clusters",
		"east --pool a east":              "specify the kubeconfig contexts of two different clusters",
		"east west":                       "with --pool",
		"east west --pool a --from north": "must be east or west",
	} {
		var errOut bytes.Buffer
		code := execute(t, "", strings.Fields("rook-clusterset connect "+args), nil, io.Discard, &errOut)
		require.Equal(t, output.ExitUnknown, code, args)
		require.Contains(t, errOut.String(), want, args)
	}
}

func TestVolumeCommandsRejectWrongArguments(t *testing.T) {
	for args, want := range map[string]string{
		"volume protect east":                                   "contexts of two different clusters",
		"volume failover east --all east":                       "contexts of two different clusters",
		"volume failover east west":                             "PVC names, -l, --all or -A",
		"volume failover east west data --all":                  "PVC names, -l, --all or -A",
		"volume protect east west data --interval 30s":          "minutes, hours or days",
		"volume failover east west data -o wide":                "must be one of json, yaml",
		"volume verify east west data --max-rate 100":           "at least 1Mi",
		"volume verify east west data --fill-zeroed":            "together with --repair",
		"volume failover east west -A --force --wait-for-stop":  "doesn't work with --force",
		"volume failover a b -A --as-of 2027-01-31T14:00:00Z":   "together with --force",
		"volume failover east west -A --force --as-of 14:00":    "a time with its offset from UTC",
		"volume restore east west --all":                        "choose the time to go back to with --as-of",
		"volume rehearse east west --all --into x --as-of=":     "it is empty",
		"volume failover east west -A --force --as-of=":         "it is empty",
		"volume failover a b -A --accept=in-use":                "together with --force",
		"volume failover a b -A --force --accept=all":           "outdated, in-use, damaged, unverified, no-set",
		"volume prune a b -A --accept=newer-data":               "deleted-by-mistake",
		"volume resync east west data":                          "--discard east or --discard west",
		"volume failover east west data -A":                     "PVC names, -l, --all or -A",
		"volume failover east west -A -n shop":                  "either -n or -A",
		"volume status east west --max-age=-1m":                 "a positive duration",
		"volume status west --kubeconfig=/dev/null":             "no second context was specified",
		"volume rehearse east west -A --into x":                 "leave out --into",
		"volume end-rehearsal west -A -n x":                     "with -n, or -A",
		"volume status west -o md":                              "wide, markdown",
		"volume status west -o markdown --kubeconfig=/dev/null": "no second context was specified",
		"disconnect west":                                       "disconnect with --pool",
	} {
		t.Run(args, func(t *testing.T) {
			err := runProgram(t, "test", strings.Fields("rook-clusterset "+args), nil, io.Discard, io.Discard)
			require.ErrorContains(t, err, want)
		})
	}
}
