package rbd

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Only make e2e-volumes tries the key against real Ceph, so this keeps a wider one from passing the other tests.
func TestPeerCanOnlyWriteTheHeadersAndTheStatusOfItsPool(t *testing.T) {
	require.ElementsMatch(t, []string{
		"allow r class-read pool=data",
		"allow r class-read pool=mirrored",
		"allow rwx pool=mirrored object_prefix rbd_header.",
		"allow rwx pool=mirrored object_prefix rbd_mirroring",
	}, strings.Split(PeerCaps("mirrored", []string{"data"})["osd"], ", "))
}
