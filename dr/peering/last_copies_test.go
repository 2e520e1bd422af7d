package peering

import (
	"context"
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
)

func TestConnectRefusesToDeleteALastCopy(t *testing.T) {
	const (
		aCopy    = `[{"name":"x","globalID":"g"}]`
		nested   = `[{"namespace":"n","name":"x","globalID":"g"}]`
		original = `[{"name":"x","globalID":"g","isPrimary":true}]`
	)
	for name, c := range map[string]struct {
		east, west string
		givenUp    []string
		isRefused  bool
	}{
		"a new peer":                       {"[]", aCopy, nil, true},
		"the copy is in the first cluster": {aCopy, "[]", nil, true},
		"another image has the same name":  {`[{"name":"x","globalID":"h","isPrimary":true}]`, aCopy, nil, true},
		"a RADOS namespace":                {"[]", nested, []string{"data/x"}, true},
		"another copy is given up":         {"[]", aCopy, []string{"shop/forgotten"}, true},
		"it is given up":                   {"[]", aCopy, []string{"billing/forgotten"}, false},
		"it was promoted":                  {"[]", original, nil, false},
		"the former peer has the original": {original, aCopy, nil, false},
	} {
		t.Run(name, func(t *testing.T) {
			east, west := newTestSite(t, "east"), newTestSite(t, "west")
			east.images, west.images = c.east, c.west
			_, err := east.plan(west, Choices{GivenUp: c.givenUp})
			if c.isRefused {
				require.ErrorContains(t, err, "haven't been promoted: billing/forgotten")
			} else {
				require.NoError(t, err)
			}
		})
	}
}

func TestConnectSetsTheDeleteDelayUnlessTheAdminHas(t *testing.T) {
	const byAdmin = `{"isSet":true,"seconds":0}`
	east, west := newTestSite(t, "east"), newTestSite(t, "west")
	east.delay = byAdmin
	east.connect(west, Choices{})
	require.JSONEq(t, byAdmin, east.delay)
	require.JSONEq(t, `{"isSet":true,"seconds":604800}`, west.delay)
}

func TestConnectWaitsForAToolboxThatCanShowTheCopies(t *testing.T) {
	east, west := newTestSite(t, "east"), newTestSite(t, "west")
	west.Issuer.RBD = func(context.Context, rbd.Request) (json.RawMessage, error) { return nil, toolbox.ErrMissing }
	_, err := east.plan(west, Choices{})
	require.True(t, obstacle.IsPending(err), err)
}

func TestConnectWaitsUntilRookHasCreatedThePool(t *testing.T) {
	for name, c := range map[string]struct {
		failure rbd.Error
		waits   bool
	}{
		"the pool doesn't exist in Ceph yet": {rbd.Error{Message: "error opening pool", Number: rbd.NotFound}, true},
		"Ceph reports another error":         {rbd.Error{Message: "permission denied", Number: 13}, false},
	} {
		t.Run(name, func(t *testing.T) {
			east, west := newTestSite(t, "east"), newTestSite(t, "west")
			west.Issuer.RBD = func(context.Context, rbd.Request) (json.RawMessage, error) { return nil, c.failure }
			_, err := east.plan(west, Choices{})
			require.ErrorContains(t, err, "west")
			require.Equal(t, c.waits, obstacle.IsPending(err), err)
		})
	}
}

func TestNameOfTwoCopiesGivesUpNeither(t *testing.T) {
	west := newTestSite(t, "west")
	west.images = `[{"name":"old","globalID":"g"},{"name":"new","globalID":"h"}]`
	err := west.Issuer.CheckLastCopies(t.Context(), "data", nil, []string{"billing/forgotten", "data/old"})
	require.ErrorContains(t, err, "promoted: data/new of billing/forgotten. ")
}
