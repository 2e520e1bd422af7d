//go:build linux

package drtest

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

//go:embed testdata/client.py
var clientScript string

// RealCeph is a cluster of package plainceph.
type RealCeph struct {
	*plainceph.Site
	*rbd.Session
}

var _ scriptedClient = RealCeph{}

// Client runs testdata/client.py on an image.
func (c RealCeph) Client(ctx context.Context, verb, name string, input any) ([]byte, error) {
	return c.Run(ctx, []byte(Encode(input)), "python3", "-c", clientScript, verb, plainceph.Pool, name)
}

// ReadObjects implements Ceph.
func (c RealCeph) ReadObjects(ctx context.Context, name string) (data Content, err error) {
	out, err := c.Client(ctx, "read", name, nil)
	if err != nil {
		return nil, err
	}
	return data, json.Unmarshal(out, &data)
}

// WriteObjects implements Ceph.
func (c RealCeph) WriteObjects(ctx context.Context, name string, changes []*string, isLate bool) error {
	verb := "write"
	if isLate {
		verb = "write-late"
	}
	_, err := c.Client(ctx, verb, name, changes)
	return err
}

// LargeObjects creates an image of 16 MiB with objects of the usual size.
var LargeObjects = []string{"--size=16M", "--object-size=4M"}

// LoginAs starts the script in this site as a user of the given site's Ceph cluster, as the volume agent does.
func (s *Site) LoginAs(user string, of *Site, env ...string) rbd.Caller {
	dir := "/tmp/" + user + "-of-" + of.Name
	_, err := s.Run(s.T.Context(), of.Exec("ceph auth get client.%s", user), "sh", "-ec", fmt.Sprintf(
		`mkdir -p %s; cd %[1]s; cat >keyring; printf '[global]\nmon_host = %s\nkeyring = %[1]s/keyring\n' >ceph.conf`,
		dir, of.Ceph.(RealCeph).MonHost()))
	require.NoError(s.T, err)
	prefix := slices.Concat([]string{
		"env", "CEPH_CONF=" + dir + "/ceph.conf", "CEPH_ARGS=--id=" + user, rbd.UserVariable + "=" + user,
	}, env)
	return rbd.NewSession(func(ctx context.Context, stdin io.Reader, stdout io.Writer, command ...string) error {
		return s.Ceph.(RealCeph).Stream(ctx, stdin, stdout, slices.Concat(prefix, command)...)
	}).Call
}

// Exec runs a command in the toolbox, which has to succeed, and returns its output.
func (s *Site) Exec(format string, args ...any) []byte {
	s.T.Helper()
	out, err := s.Run(s.T.Context(), nil, strings.Fields(fmt.Sprintf(format, args...))...)
	require.NoError(s.T, err)
	return out
}

// ObjectsOf counts the objects that hold the data of the image with this ID.
func (s *Site) ObjectsOf(id string) int {
	s.T.Helper()
	return strings.Count(string(s.Exec("rados --pool pool ls")), "rbd_data."+id+".")
}

// StoredBytes returns the usage of the pool, as Ceph compares it with the quota.
func (s *Site) StoredBytes() int64 {
	s.T.Helper()
	var quota struct {
		Stored int64 `json:"current_num_bytes"`
	}
	require.NoError(s.T, json.Unmarshal(s.Exec("ceph osd pool get-quota pool --format=json"), &quota))
	return quota.Stored
}
