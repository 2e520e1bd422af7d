// Package peering makes two Ceph clusters mirroring peers and separates them again: it issues, renews and revokes the
// keys with which their mirror daemons and their volume agents log in to each other. Flags and output belong in
// plugin/connect, and everything about a single volume belongs in the other packages of dr.
//
// Each operation first builds a plan without writing anything, so that the command can print it, and then applies the
// plan. Plan.AddPool and PlanKeyExchange lead to Plan.IssueKeys and Connect, PlanClosure leads to Closure.Apply, and
// PlanDisconnection leads to Disconnection.Apply.
//
// A peer token contains a CephX key. This code therefore runs with the user's permissions rather than in the manager,
// and its errors and messages never contain a key.
package peering

import "context"

// Choices are the user's choices for the pools that are connected.
type Choices struct {
	// From is the name of the only site that sends data. If it is empty, an existing mirror keeps its direction and a
	// new one is two-way.
	From string
	// OpensWayBack makes an existing mirror two-way.
	OpensWayBack bool
	// DataPools are pools that the peer may read and the volume agents may use, in addition to the data pools of the
	// StorageClasses.
	DataPools []string
	// GivenUp names the copies that Ceph may delete, as described at Site.CheckLastCopies.
	GivenUp    []string
	Encryption Encryption
}

// Plan has the changes that connect some pools.
type Plan struct {
	Choices

	// Links has an entry for each direction of each pool, and Senders has one for each pool that is mirrored one-way.
	Links   []*Link
	Senders []*Sender
}

// AddPool adds the changes for one pool, given the current tokens of both clusters. It doesn't write anything.
//
// The error is a NoDaemonError, a LastCopiesError or an UnencryptedError if the user has to act first.
func (p *Plan) AddPool(ctx context.Context, tokens [2]IssuedToken) (err error) {
	var sides [2]poolSide
	for i := range tokens {
		if sides[i], err = readPoolSide(ctx, tokens[i], tokens[1-i]); err != nil {
			return err
		}
	}
	from, err := chooseSender(ctx, sides, p.Choices)
	if err != nil {
		return err
	}
	var links []*Link
	for i, importer := range sides {
		issuer := sides[1-i]
		// A sender that lists no tokens can't have a conflict, even if it has other peers.
		isSender := importer.site.Name == from
		if !isSender || len(importer.secretNames) > 0 {
			if err := importer.checkImport(issuer.token, issuer.mirror); err != nil {
				return err
			}
		}
		if isSender {
			p.Senders = append(p.Senders, planSender(importer))
			continue
		}
		key, err := issuer.planPeerKey(ctx, p.DataPools)
		if err != nil {
			return err
		}
		issuer.token.IsOneWay = from != ""
		link, err := newLink(ctx, issuer.token, importer.token, key)
		if err != nil {
			return err
		}
		link.changesMark = importer.markErr == nil && importer.isClosed != issuer.token.IsOneWay
		link.planRestartForLocalMons(ctx)
		links = append(links, link)
	}
	p.Links = append(p.Links, links...)
	if err := planCopies(ctx, links, p.Choices); err != nil {
		return err
	}
	isNew := !sides[0].imports() && !sides[1].imports()
	return checkEncryption(links, isNew || p.Encryption == Encrypt)
}

// Result is what Connect has to report besides its error.
type Result struct {
	// Unverified has the links whose health Rook doesn't check, so it is unknown whether they work.
	Unverified []*Link
	// KeysErr is the error of the key exchange. It can be set whether or not Connect returns an error.
	KeysErr error
}

// Connect applies a plan whose keys have been issued, and the key exchange, and then waits until Rook reports that
// mirroring works. After an error or an interruption, it is safe to plan and connect again.
func Connect(ctx context.Context, plan Plan, keys KeyExchange, wait Wait) (result Result, err error) {
	if err := plan.Apply(ctx, wait); err != nil {
		return Result{}, err
	}
	// Mirroring and the agents' keys don't depend on each other, so a problem with one doesn't hold up the other.
	result.KeysErr = keys.Apply(ctx, wait)
	result.Unverified, err = plan.Verify(ctx, wait)
	return result, err
}
