package store

import (
	"net/netip"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Key returns the key of a daemon in the maps of the status: osd-7 for rook-ceph-osd-7.
func Key(name string) string { return strings.TrimPrefix(name, rook.NamePrefix) }

// healthyRecord returns the record of a healthy daemon. For such a record, the status only stores the global IP and
// omits the details.
func healthyRecord(kind rook.Type, address netip.Addr) inventory.Record {
	if kind == rook.Mon {
		return inventory.Record{GlobalIP: address, Advertised: address}
	}
	return inventory.Record{GlobalIP: address}
}

// AddRecord adds a record to a status. The name is that of the daemon's objects.
func AddRecord(status *v1alpha1.CephClusterAddressesStatus, name string, r inventory.Record) {
	if r.GlobalIP.IsValid() {
		if status.Daemons == nil {
			status.Daemons = map[string]string{}
		}
		status.Daemons[Key(name)] = r.GlobalIP.String()
	}
	if kind, _, _ := rook.ParseName(name); r == healthyRecord(kind, r.GlobalIP) {
		return
	}
	if status.Details == nil {
		status.Details = map[string]v1alpha1.DaemonDetails{}
	}
	if r.RefusedDetail != "" && hasEnoughExamples(status.Details, r.Refused) {
		r.RefusedDetail = ""
	}
	status.Details[Key(name)] = detailsOf(r)
}

// maxExamples is the number of daemons for which the status has the details of one kind of refusal. A source that
// fails refuses all daemons at once, and their details would exceed etcd's limit.
const maxExamples = 10

func hasEnoughExamples(stored map[string]v1alpha1.DaemonDetails, code reason.Code) bool {
	examples := 0
	for key := range stored {
		if stored[key].Refused == code {
			examples++
		}
		if examples == maxExamples {
			return true
		}
	}
	return false
}

// RecordsOf returns the records in a status, keyed by the names of the daemons' objects. It skips entries with an
// invalid name or address, which can't have come from a leader.
func RecordsOf(status v1alpha1.CephClusterAddressesStatus) map[string]inventory.Record {
	records := make(map[string]inventory.Record, len(status.Daemons)+len(status.Details))
	for key, address := range status.Daemons {
		name := rook.NamePrefix + key
		ip := rook.AddressOrNone(address)
		if kind, _, isDaemon := rook.ParseName(name); isDaemon && ip.IsValid() {
			records[name] = healthyRecord(kind, ip)
		}
	}
	for key, details := range status.Details {
		name := rook.NamePrefix + key
		if _, _, isDaemon := rook.ParseName(name); isDaemon {
			records[name] = recordOf(records[name].GlobalIP, details)
		}
	}
	return records
}

func detailsOf(r inventory.Record) v1alpha1.DaemonDetails {
	return v1alpha1.DaemonDetails{
		Advertised:    rook.AddressText(r.Advertised),
		FormerIP:      rook.AddressText(r.FormerIP),
		WithdrawnIP:   rook.AddressText(r.WithdrawnIP),
		New:           r.New,
		Refused:       r.Refused,
		RefusedDetail: reason.Shorten(reason.Foreign(r.RefusedDetail), reason.MaxDetail),
		OrphanedSince: kube.Time(r.OrphanedSince),
		Migration: v1alpha1.DaemonMigration{
			Since:      kube.Time(r.Migration.Since),
			Generation: r.Migration.Generation,
			Newest:     r.Migration.Newest,
			Undone:     r.Migration.Undone,
			Failed:     r.Migration.Failed,
			RetryAt:    kube.Time(r.Migration.RetryAt),
		},
		Asked: v1alpha1.AddressChange{
			For: rook.AddressText(r.Asked.For), At: kube.Time(r.Asked.At), Stage: string(r.Asked.Stage),
		},
	}
}

func recordOf(globalIP netip.Addr, d v1alpha1.DaemonDetails) inventory.Record {
	r := inventory.Record{
		GlobalIP:      globalIP,
		Advertised:    rook.AddressOrNone(d.Advertised),
		FormerIP:      rook.AddressOrNone(d.FormerIP),
		WithdrawnIP:   rook.AddressOrNone(d.WithdrawnIP),
		New:           d.New,
		OrphanedSince: d.OrphanedSince.UTC(),
		Migration: inventory.Migration{
			Since:      d.Migration.Since.UTC(),
			Generation: d.Migration.Generation,
			Newest:     d.Migration.Newest,
			Undone:     d.Migration.Undone,
			Failed:     d.Migration.Failed,
			RetryAt:    d.Migration.RetryAt.UTC(),
		},
		Asked: inventory.AddressChange{
			For: rook.AddressOrNone(d.Asked.For), At: d.Asked.At.UTC(), Stage: inventory.Stage(d.Asked.Stage),
		},
	}
	if d.Refused.Known() {
		r.Refused = d.Refused
		r.RefusedDetail = d.RefusedDetail
	}
	return r
}

// DeniedWrites converts denials to the form in which the status stores them.
func DeniedWrites(denials []inventory.Denial) (writes []v1alpha1.DeniedWrite) {
	for _, d := range denials {
		writes = append(writes,
			v1alpha1.DeniedWrite{Kind: d.Kind, Name: d.Name, Message: d.Message, Since: kube.Time(d.Since)})
	}
	return writes
}

func denialsOf(writes []v1alpha1.DeniedWrite) (denials []inventory.Denial) {
	for _, w := range writes {
		denials = append(denials,
			inventory.Denial{Kind: w.Kind, Name: w.Name, Message: w.Message, Since: w.Since.UTC()})
	}
	return denials
}
