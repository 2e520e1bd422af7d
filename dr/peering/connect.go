// Package peering makes two Ceph clusters mirroring peers and separates them again: it copies and renews their peer
// tokens, and exchanges the keys of their volume agents. Flags and output belong in plugin/connect, and everything
// about a single volume belongs in the other packages of dr.
//
// Each operation first builds a plan without writing anything, so that the command can print it, and then applies the
// plan. PlanPool, PlanLocalRestarts and PlanKeyExchange lead to Connect, and PlanDisconnection leads to
// Disconnection.Apply.
//
// A peer token contains a CephX key. This code therefore runs with the user's permissions rather than in the manager,
// and its errors and messages never contain a key.
package peering

import "context"

// PlanPool returns the links that mirror one pool, given the current tokens of both clusters. It doesn't write
// anything.
//
// from is the name of the only site that sends data. If it is empty, an existing mirror keeps its direction and a new
// one is two-way. givenUp names the copies that Ceph may delete, as described at Site.CheckLastCopies.
//
// The error is a NoDaemonError or a LastCopiesError if the user has to act first.
func PlanPool(ctx context.Context, tokens [2]IssuedToken, from string, givenUp []string) ([]*Link, error) {
	links, err := poolLinks(ctx, tokens, from)
	if err != nil {
		return nil, err
	}
	return links, planCopies(ctx, links, givenUp)
}

// Result is what Connect has to report besides its error.
type Result struct {
	// Unverified has the links whose health Rook doesn't check, so it is unknown whether they work.
	Unverified []*Link
	// KeysErr is the error of the key exchange. It can be set whether or not Connect returns an error.
	KeysErr error
}

// Connect applies the links and the key exchange, and then waits until Rook reports that mirroring works. After an
// error or an interruption, it is safe to plan and connect again.
func Connect(ctx context.Context, links []*Link, keys KeyExchange, wait Wait) (result Result, err error) {
	if err := Apply(ctx, links, wait); err != nil {
		return Result{}, err
	}
	// Mirroring and the agents' keys don't depend on each other, so a problem with one doesn't hold up the other.
	result.KeysErr = keys.Apply(ctx, wait)
	result.Unverified, err = Verify(ctx, links, wait)
	return result, err
}
