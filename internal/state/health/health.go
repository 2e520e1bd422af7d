// Package health has the one diagnosis of a namespace that the commands, the conditions and the metrics show. Diagnose
// is a pure function: no client, no clock, no log.
package health

import (
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
)

// Input is the input of Diagnose.
type Input struct {
	inventory.Snapshot
	RookMemory monlist.RookMemory
	// Reported has what only the leader knows: the step of the migration, whether daemons answer, and since when a
	// state has lasted.
	Reported v1alpha1.CephClusterAddressesStatus
	Now      time.Time
}

// Finding is one state of a daemon or of a cluster.
type Finding struct {
	Code  reason.Code  `json:"state"`
	Class reason.Class `json:"class"`
	// Message is a sentence for a cluster. For a daemon, it has the words that follow the name.
	Message string `json:"message"`
	// Remedy is empty if the class is healthy. For a state in progress, it says what to do if that lasts.
	Remedy string `json:"remedy,omitempty"`
}

// Daemon is a daemon with its finding.
type Daemon struct {
	Observed inventory.Daemon
	Target   inventory.Target
	Finding
}

// IsRemoved returns whether only the export of the daemon remains.
func (d Daemon) IsRemoved() bool { return d.Code == reason.Leaving }

// IsCounted returns whether the daemon is among those whose addresses rook-clusterset manages.
func (d Daemon) IsCounted() bool { return !d.IsRemoved() && d.Target.Kind != inventory.Unmanaged }

// ServesGlobalIP returns whether the daemon should run at a global IP, and does.
func (d Daemon) ServesGlobalIP() bool {
	runsThere := d.Observed.AtGlobalIP() && !d.Observed.Stopped
	return d.Target.Kind == inventory.GlobalIP && d.Class == reason.Healthy && runsThere
}

// Diagnosis is the health of a namespace.
type Diagnosis struct {
	Namespace string
	// Cluster is the name of the CephCluster, or empty without one.
	Cluster string
	// Class is the worst class of Findings and Daemons.
	Class reason.Class
	// Findings are the states of the cluster as a whole. There is at least one: reason.Served if nothing else applies.
	Findings []Finding
	Daemons  []Daemon
	// IsSkipped is true if rook-clusterset manages no daemon. The first finding then has the reason.
	IsSkipped bool
	// Token is reason.PeerTokenRight if a peer can use the peer token, and otherwise why it cannot.
	Token Finding
	// Since has the start of each state that must not last. The leader stores it.
	Since map[string]metav1.Time
}

// Diagnose returns the health of a namespace.
func Diagnose(in Input) Diagnosis {
	e := &examination{Input: in, since: map[string]metav1.Time{}}
	d := Diagnosis{Namespace: in.Namespace, Class: reason.Healthy, IsSkipped: in.SkipReason().Code != ""}
	if in.Cluster != nil {
		d.Cluster = in.Cluster.Name
	}
	if d.IsSkipped {
		skipped := e.skipped()
		d.Findings = slices.Concat([]Finding{skipped}, e.monProblems(), e.blockedRook())
		d.Daemons = e.skippedDaemons(skipped)
		d.Token = skipped
	} else {
		d.Daemons = e.daemons()
		d.Token = e.token()
		d.Findings = e.cluster(d.Daemons, d.Token)
	}
	for _, finding := range d.Findings {
		d.Class = d.Class.Worse(finding.Class)
	}
	for i := range d.Daemons {
		d.Class = d.Class.Worse(d.Daemons[i].Class)
	}
	if len(e.since) > 0 {
		d.Since = e.since
	}
	return d
}

// Count returns the number of daemons that count, and how many of them run at their global IPs.
func (d Diagnosis) Count() (total, atGlobalIPs int) {
	for i := range d.Daemons {
		if d.Daemons[i].IsCounted() {
			total++
		}
		if d.Daemons[i].ServesGlobalIP() {
			atGlobalIPs++
		}
	}
	return total, atGlobalIPs
}

// IsEmpty returns whether the namespace has nothing to diagnose, such as that of Rook's operator.
func (d Diagnosis) IsEmpty() bool {
	if d.Cluster != "" || len(d.Daemons) > 0 {
		return false
	}
	// The diagnoses of Disabled and Dropped don't list what the namespace contains.
	code := d.Findings[0].Code
	return code != reason.NamespaceDisabled && code != reason.NoRights
}

// Summary returns the class of the namespace in a sentence.
func (d Diagnosis) Summary() string {
	if d.Class == reason.Unknown {
		return "the state of namespace " + d.Namespace + " is unknown"
	}
	if d.Class == reason.InProgress {
		return "namespace " + d.Namespace + " has pending changes"
	}
	return "namespace " + d.Namespace + " is " + d.Class.Words()
}

// Worst returns the first diagnosis with the worst class. There must be at least one.
func Worst(diagnoses []Diagnosis) Diagnosis {
	worst := diagnoses[0]
	for _, d := range diagnoses {
		if worst.Class.Worse(d.Class) != worst.Class {
			worst = d
		}
	}
	return worst
}

// gravest has the states that stop clients or leave Ceph without its redundancy, with the worst one first.
var gravest = []reason.Code{reason.QuorumEndangered, reason.MonsUnreachable, reason.PodRejected, reason.RookBlocked}

// Rank orders findings of the same class. The one with the lowest rank matters most.
func (f Finding) Rank() int {
	if i := slices.Index(gravest, f.Code); i >= 0 && f.Class == reason.Unhealthy {
		return i
	}
	return len(gravest)
}

// Cause returns the worst finding. Of those with the same class and rank, it returns the first. For a daemon, the
// message has its name.
func (d Diagnosis) Cause() (cause Finding) {
	isWorse := func(f Finding) bool { return f.Class == d.Class && (cause.Code == "" || f.Rank() < cause.Rank()) }
	for _, finding := range d.Findings {
		if isWorse(finding) {
			cause = finding
		}
	}
	for i := range d.Daemons {
		if finding := d.Daemons[i].Finding; isWorse(finding) {
			cause = finding
			cause.Message = d.Daemons[i].Observed.Daemon.String() + " " + finding.Message
		}
	}
	return cause
}

// Advice returns the remedy as it follows the message, or "".
func (f Finding) Advice() string {
	if f.Class == reason.InProgress && f.Code != reason.MigrationOff && f.Remedy != "" {
		return "If this persists: " + f.Remedy
	}
	return f.Remedy
}

// String returns the message and the advice.
func (f Finding) String() string {
	if f.Remedy == "" {
		return f.Message
	}
	return f.Message + ". " + f.Advice()
}

// examination is one run of Diagnose.
type examination struct {
	Input
	since map[string]metav1.Time
}

// start returns since when the state with this key has lasted, and notes that it still does.
func (e *examination) start(key string) time.Time {
	since := e.Reported.Since[key]
	if since.IsZero() || since.After(e.Now) {
		since = metav1.NewTime(e.Now.UTC().Truncate(time.Second))
	}
	e.since[key] = since
	return since.Time
}

// limit returns the finding as an unhealthy one if its state has lasted too long.
func (e *examination) limit(f Finding, key string, limit time.Duration) Finding {
	if since := e.start(key); e.Now.Sub(since) > limit {
		f.Class = reason.Unhealthy
		f.Message += fmt.Sprintf("; unchanged since %s", since.UTC().Format(time.RFC3339))
	}
	return f
}

// withoutNeedlessRemedy removes the remedy of a healthy finding.
func withoutNeedlessRemedy(f Finding) Finding {
	if f.Class == reason.Healthy {
		f.Remedy = ""
	}
	return f
}
