package status

import (
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// checkRestrictions checks that a copy has the restrictions of its original. It belongs to the site checks,
// because the agent in the copy's cluster has corrected them before it judges, which the other agent only sees later.
func checkRestrictions(v *verdict, d observe.Direction) {
	p := d.Incoming()
	if !d.Here.IsRead || !d.There.IsRead || !p.From.Image.IsPrimary() || v.Released != nil {
		return
	}
	v.add(p.CheckRestrictions())
	if original := p.From.Image.Restrictions; original != original.Sanitized() && p.SendsRestrictions() {
		v.addWarning("its list of ServiceAccounts or an I/O limit in %s is malformed or too long, so the copy only "+
			"gets the valid part (%s)", p.From.Cluster.Name, volume.RestrictionsPage)
	}
}
