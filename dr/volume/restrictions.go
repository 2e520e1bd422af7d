package volume

import (
	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// This file has the rules for a volume's rbd.Restrictions. They are set on the primary image. Its copy gets the same
// ones, and each cluster also has a record of them, for a time when it has to replace its image without the other one.

// RestrictionsPage is the URL of the text on restrictions.
const RestrictionsPage = advice.Docs + "reference/limits.md#allowed-serviceaccounts-and-io-limits"

// SendsRestrictions returns whether the image From has newer restrictions than the side To can have. That is true for
// the original, and stays true after its demotion until the copy is promoted.
func (p Pair) SendsRestrictions() bool {
	from, to := p.From.Image, p.To.Image
	if from.Phase() == rbd.Demoted {
		return to.Phase() == rbd.CompleteCopy && to.Newest().Namespace.PrimaryID == from.Newest().ID
	}
	return from.IsWritable() && !to.IsWritable() && !to.IsPrimary()
}

// LacksRestrictions returns whether the side To has a copy whose restrictions aren't those of the original.
func (p Pair) LacksRestrictions() bool {
	return p.SendsRestrictions() && p.To.Image.IsMirrored() &&
		p.To.Image.Restrictions != p.From.Image.Restrictions.Sanitized()
}

// CheckRestrictions refuses a volume that a forced failover would give other restrictions than it has now.
func (p Pair) CheckRestrictions() error {
	switch {
	case !p.LacksRestrictions():
		return nil
	case p.To.Image.Restrictions.ServiceAccounts != p.From.Image.Restrictions.Sanitized().ServiceAccounts:
		return obstacle.NeedsProtect("its copy in %s has an outdated list of the ServiceAccounts that may mount it",
			p.To.Cluster.Name)
	}
	return obstacle.NeedsProtect("its copy in %s has outdated I/O limits", p.To.Cluster.Name)
}

// NeedsRecordedRestrictions returns whether the cluster's record knows more than the side's image. An image that is
// gone has no restrictions, and neither has a copy that rbd-mirror has created since they were last passed on.
func (s *Side) NeedsRecordedRestrictions() bool {
	return !s.Image.IsPrimary() && s.Image.Restrictions.IsZero()
}
