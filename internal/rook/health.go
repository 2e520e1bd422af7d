package rook

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Health is the health of Ceph in the status of a CephCluster. Rook updates it once a minute (rook v1.20
// pkg/operator/ceph/cluster/cephstatus.go).
type Health struct {
	// Status is HEALTH_OK, HEALTH_WARN or HealthError, or empty if it is not reported yet. It is HEALTH_WARN if the
	// only errors are about old keys.
	Status string
	// Checks are the codes of the failed health checks, sorted.
	Checks []string
	// Checked is when Rook last read the health.
	Checked time.Time
	// Mons is the number of mons that reported their version, which are those in quorum.
	Mons int
	// Quorum lists the IDs of the mons in quorum. Ceph only names them in the MON_DOWN health check, so the list is
	// empty while all mons are up.
	Quorum []string
	// DownOSDs is the number of OSDs that the OSD_DOWN health check reports, or zero.
	DownOSDs int
	// Flags are the OSD flags that the OSDMAP_FLAGS health check reports, such as noout.
	Flags []string
}

// HealthError is the worst status.
const HealthError = "HEALTH_ERR"

const healthWarning = "HEALTH_WARN"

// keyChecks are errors in every cluster that was upgraded to Ceph 19.2.6, 20.2.4 or later, until an admin rotates the
// keys of its daemons. They don't make a restart any riskier, and Rook ignores them too (rook v1.21
// pkg/operator/ceph/controller/controller_utils.go).
var keyChecks = []string{
	"AUTH_INSECURE_SERVICE_KEY_TYPE", "AUTH_INSECURE_ROTATING_SERVICE_KEY_TYPE", "AUTH_INSECURE_SERVICE_TICKETS",
}

// OSDUnreachable is the health check for OSDs whose addresses are outside Ceph's public_network.
const OSDUnreachable = "OSD_UNREACHABLE"

// HealthFields are the paths that ReadHealth, ReadOSDUpdates and ReadFailover read, besides the labels.
var HealthFields = [][]string{
	{"status", "ceph", "health"},
	{"status", "ceph", "lastChecked"},
	{"status", "ceph", "details"},
	{"status", "ceph", "versions", "mon"},
	{"spec", "skipUpgradeChecks"},
	{"spec", "continueUpgradeAfterChecksEvenIfNotHealthy"},
	{"spec", "upgradeOSDRequiresHealthyPGs"},
	{"spec", "storage", "osdMaxUpdatesInParallel"},
	{"spec", "mon", "externalMonIDs"},
	{"spec", "mon", "stretchCluster", "zones"},
	{"spec", "healthCheck", "daemonHealth", "mon", "disabled"},
	{"spec", "healthCheck", "daemonHealth", "mon", "timeout"},
	{"spec", "healthCheck", "daemonHealth", "mon", "interval"},
}

// ReadHealth reads the status of a CephCluster.
func ReadHealth(u *unstructured.Unstructured) Health {
	h := Health{}
	content, _, _ := unstructured.NestedMap(u.Object, "status", "ceph")
	h.Status, _, _ = unstructured.NestedString(content, "health")
	checked, _, _ := unstructured.NestedString(content, "lastChecked")
	h.Checked = TimeOrNone(checked)
	details, _, _ := unstructured.NestedMap(content, "details")
	h.Checks = slices.Sorted(maps.Keys(details))
	if h.Status == HealthError && hasOnlyKeyErrors(details) {
		h.Status = healthWarning
	}
	// The message is "1/3 mons down, quorum a,b" (Ceph 18.2.7).
	monDown, _, _ := unstructured.NestedString(details, "MON_DOWN", "message")
	if _, names, found := strings.Cut(monDown, ", quorum "); found {
		h.Quorum = strings.Split(names, ",")
	}
	// The message is "2 osds down".
	osdDown, _, _ := unstructured.NestedString(details, "OSD_DOWN", "message")
	down, _, _ := strings.Cut(osdDown, " ")
	h.DownOSDs, _ = strconv.Atoi(down)
	// The message is "noout,nodeep-scrub flag(s) set".
	flags, _, _ := unstructured.NestedString(details, "OSDMAP_FLAGS", "message")
	if names, _, found := strings.Cut(flags, " "); found {
		h.Flags = strings.Split(names, ",")
	}
	versions, _, _ := unstructured.NestedMap(content, "versions", "mon")
	for _, count := range versions {
		number, _ := count.(int64)
		h.Mons += int(number)
	}
	return h
}

// hasOnlyKeyErrors reports whether one of keyChecks is an error, and all other failed checks are only warnings.
func hasOnlyKeyErrors(details map[string]any) bool {
	hasError := false
	for check := range details {
		if severity, _, _ := unstructured.NestedString(details, check, "severity"); severity == healthWarning {
			continue
		}
		if !slices.Contains(keyChecks, check) {
			return false
		}
		hasError = true
	}
	return hasError
}

// MaxHealthAge is the age after which the health counts as unknown.
const MaxHealthAge = 3 * time.Minute

// HasQuorum reports whether all mons are known to be in quorum, which is stricter than Ceph having a quorum. If the
// mons don't answer at all, Rook reports a health check called "error".
func (h Health) HasQuorum(now time.Time) bool {
	return now.Sub(h.Checked) <= MaxHealthAge && !slices.Contains(h.Checks, "MON_DOWN") &&
		!slices.Contains(h.Checks, "error")
}

// TimeOrNone parses a time in RFC 3339, and returns it in UTC. For any other text it returns the zero time.
func TimeOrNone(text string) time.Time {
	t, _ := time.Parse(time.RFC3339, text)
	return t.UTC()
}
