package inventory

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Demand is how many more objects a namespace needs for its global IPs, by the names under which a ResourceQuota
// limits them.
type Demand map[corev1.ResourceName]int64

// Demand returns the objects that the daemons without an export need, and those of newMons further mons. A mon that
// Rook creates needs its objects while those of the mon that it replaces still exist.
func (s Snapshot) Demand(newMons int) Demand {
	demand := Demand{}
	if s.Cluster == nil || !s.Cluster.WantsGlobalIPs() {
		return demand
	}
	for _, d := range s.Daemons {
		exists := d.Deployed || d.Denial != nil
		if exists && !d.Export.Exists && s.TargetOf(d).Kind == GlobalIP {
			s.addExport(demand, d.Daemon.Type == rook.Mon || len(d.ClusterIPs) > 0)
		}
	}
	for range newMons {
		// This is the Service that Rook creates for the mon.
		demand.addService()
		s.addExport(demand, true)
	}
	return demand
}

// addExport adds the objects of one export. hasService is true if the daemon's ClusterIP Service is already counted.
func (s Snapshot) addExport(demand Demand, hasService bool) {
	kind := s.Cluster.Provider.ExportKind
	if kind.Kind == "Service" {
		demand.addService()
		demand[corev1.ResourceServicesLoadBalancers]++
		return
	}
	demand[corev1.ResourceName("count/"+strings.ToLower(kind.Kind)+"s."+kind.Group)]++
	if !hasService {
		demand.addService()
	}
	if s.HasGlobalnet {
		// Globalnet creates these objects for each export, in the same namespace.
		demand.addService()
		demand["count/globalingressips.submariner.io"]++
	}
}

func (d Demand) addService() {
	d[corev1.ResourceServices]++
	d["count/services"]++
}

// Limit is the limit of a ResourceQuota for one resource, and how much of it is in use.
type Limit struct {
	Quota      string
	Resource   corev1.ResourceName
	Used, Hard resource.Quantity
	// Requested is what has to fit in addition.
	Requested resource.Quantity
}

// Needed returns the lowest limit with which the request fits.
func (l Limit) Needed() *resource.Quantity {
	needed := l.Used.DeepCopy()
	needed.Add(l.Requested)
	return &needed
}

// Raise returns the remedy for limits that are too low, as a sentence without the final period.
func Raise(limits ...Limit) string {
	changes := make([]string, len(limits))
	for i, l := range limits {
		changes[i] = fmt.Sprintf("%s in ResourceQuota %s to at least %s", l.Resource, l.Quota, l.Needed())
	}
	return "Raise " + strings.Join(changes, ", and ")
}

// Exceeds returns the limits of the quota that have no room for the demand.
func (d Demand) Exceeds(quota *corev1.ResourceQuota) (limits []Limit) {
	for _, name := range slices.Sorted(maps.Keys(d)) {
		hard, isLimited := quota.Spec.Hard[name]
		l := Limit{
			Quota: quota.Name, Resource: name, Used: quota.Status.Used[name], Hard: hard,
			Requested: *resource.NewQuantity(d[name], resource.DecimalSI),
		}
		if isLimited && l.Needed().Cmp(hard) > 0 {
			limits = append(limits, l)
		}
	}
	return limits
}

var (
	// exceededQuota matches the message of the API server's ResourceQuota plugin.
	exceededQuota = regexp.MustCompile(`exceeded quota: ([\w.-]+), requested: (\S+), used: (\S+), limited: (\S+)`)
	// amount matches an entry of the lists in that message. Quantities with an exponent can be expensive to parse.
	amount = regexp.MustCompile(`^([\w./-]+)=(\d{1,18}(?:m|[kKMGTP]i?)?)$`)
)

// ExceededLimits returns the limits because of which the write was denied, or nothing if it wasn't denied by a quota.
func (d *Denial) ExceededLimits() (limits []Limit) {
	match := exceededQuota.FindStringSubmatch(d.Message)
	if match == nil {
		return nil
	}
	requested, used, hard := parseAmounts(match[2]), parseAmounts(match[3]), parseAmounts(match[4])
	for _, name := range slices.Sorted(maps.Keys(hard)) {
		limits = append(limits,
			Limit{Quota: match[1], Resource: name, Used: used[name], Hard: hard[name], Requested: requested[name]})
	}
	return limits
}

func parseAmounts(text string) corev1.ResourceList {
	amounts := corev1.ResourceList{}
	for entry := range strings.SplitSeq(text, ",") {
		match := amount.FindStringSubmatch(entry)
		if match == nil {
			continue
		}
		if quantity, err := resource.ParseQuantity(match[2]); err == nil {
			amounts[corev1.ResourceName(match[1])] = quantity
		}
	}
	return amounts
}

// quotaRemedy returns the remedy for a write that a quota has denied. The message only has the numbers for one object,
// which are too low if each daemon needs such an object.
func (d *Denial) quotaRemedy(limits []Limit) string {
	if isOfExport := strings.HasPrefix(d.Kind, "Service"); isOfExport && d.Demand == nil {
		return fmt.Sprintf("Raise %s in ResourceQuota %s. The plan and status commands show by how much",
			limits[0].Resource, limits[0].Quota)
	}
	for i := range limits {
		l := &limits[i]
		if all := d.Demand[l.Resource]; all > l.Requested.Value() {
			l.Requested.Set(all)
		}
	}
	return Raise(limits...)
}
