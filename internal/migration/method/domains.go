package method

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
)

// FailureDomain returns the OSDs that can be down together with this one, and all others. Pools are not known here, so
// it assumes the CRUSH host, which is Rook's default. With fewer hosts than copies, each OSD is its own domain.
func (in Input) FailureDomain(osd inventory.Daemon) (same, others []inventory.Daemon) {
	const copies = 3
	all, hosts := in.OSDs(), sets.New[string]()
	for _, d := range all {
		hosts.Insert(d.Rollout.Host)
	}
	isByHost := len(hosts) >= copies && !hosts.Has("")
	for _, d := range all {
		if d.Daemon == osd.Daemon || isByHost && d.Rollout.Host == osd.Rollout.Host {
			same = append(same, d)
		} else {
			others = append(others, d)
		}
	}
	return same, others
}

// otherDomainDown reports OSDs of another failure domain that are down. A Ready OSD need not be up, so only a later
// status of Ceph shows that it is.
func otherDomainDown(in Input, osd inventory.Daemon) reason.Reason {
	same, others := in.FailureDomain(osd)
	isDown := func(d inventory.Daemon) bool { return !d.Rollout.Available }
	isUnexplained := slices.Contains(in.Health.Checks, "OSD_DOWN") &&
		(in.Health.DownOSDs == 0 || in.Health.DownOSDs > len(inventory.Filter(same, isDown)))
	changed := in.LastChange(others)
	return cmp.Or(
		About(others, reason.Unavailable, "", isDown),
		When(isUnexplained, reason.CephUnhealthy, "OSD_DOWN"),
		When(slices.Contains(in.Health.Checks, "error"), reason.CephUnhealthy, "Rook gets no answer from the mons"),
		When(!in.Health.Checked.After(changed), reason.Settling,
			"it needs a status of the CephCluster that is newer than %s", Clock(changed)),
	)
}
