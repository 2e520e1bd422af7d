//go:build linux

package volume

import (
	"context"
	_ "embed"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/plainceph"
)

//go:embed testdata/client.py
var clientScript string

// `make e2e-volumes` sets this variable to releases of Ceph, such as "18 20".
func init() {
	for release := range strings.FieldsSeq(os.Getenv("ROOK_CLUSTERSET_CEPH")) {
		realReleases["Ceph "+release] = func(t *testing.T) (east, west ceph, between link) {
			t.Helper()
			pair, err := plainceph.Start(t.Context(), release)
			require.NoError(t, err)
			t.Cleanup(pair.Stop)
			return realCeph{pair.East}, realCeph{pair.West}, pair
		}
	}
}

type realCeph struct{ *plainceph.Site }

func (c realCeph) client(ctx context.Context, verb, name string, input any) ([]byte, error) {
	return c.Run(ctx, []byte(encode(input)), "python3", "-c", clientScript, verb, plainceph.Pool, name)
}

func (c realCeph) Read(ctx context.Context, name string) (data content, err error) {
	out, err := c.client(ctx, "read", name, nil)
	if err != nil {
		return nil, err
	}
	return data, json.Unmarshal(out, &data)
}

func (c realCeph) Write(ctx context.Context, name string, changes []*string, isLate bool) error {
	verb := "write"
	if isLate {
		verb = "write-late"
	}
	_, err := c.client(ctx, verb, name, changes)
	return err
}
