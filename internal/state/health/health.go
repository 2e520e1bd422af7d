// Package health turns the snapshot of a namespace into the single diagnosis that the commands, the status conditions
// and the metrics all show. Diagnose is a pure function, so clients, clocks and logging belong in its callers, and only
// ReadInput reads from the cluster.
package health

import (
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
)

// Input is the input of Diagnose.
type Input struct {
	inventory.Snapshot
	RookMemory monlist.RookMemory
	// Reported is the status that the leader last stored. It holds what only the leader knows: the current step of the
	// migration, whether the daemons answer, and when each state began.
	Reported v1alpha1.CephClusterAddressesStatus
	// Unserved is the result of view.View.Unserved.
	Unserved map[string]reason.Reason
	Now      time.Time
}

// Finding is one state of a daemon or of a cluster.
type Finding struct {
	Code  reason.Code  `json:"state"`
	Class reason.Class `json:"class"`
	// Message is a whole sentence in a finding about the cluster. In a finding about a daemon, it is the part of the
	// sentence that follows the daemon's name.
	Message string `json:"message"`
	// Remedy is empty for a healthy finding. For a state that is in progress, it says what to do if the state persists.
	Remedy advice.Text `json:"remedy,omitzero"`
}

// Daemon is a daemon with its finding.
type Daemon struct {
	Observed inventory.Daemon
	Target   inventory.Target
	Finding
}

// IsRemoved reports whether the daemon is gone and only its export remains.
func (d Daemon) IsRemoved() bool { return d.Code == reason.Leaving }

// IsCounted reports whether the daemon still exists and rook-clusterset manages its address.
func (d Daemon) IsCounted() bool { return !d.IsRemoved() && d.Target.Kind != inventory.Unmanaged }

// ServesGlobalIP reports whether the daemon is meant to use a global IP, and is running and healthy at that address. A
// daemon that a migration has restarted counts as soon as it is available, because a whole batch is confirmed at once.
func (d Daemon) ServesGlobalIP() bool {
	runsThere := d.Observed.AtGlobalIP() && !d.Observed.Stopped
	isBack := d.Code == reason.DaemonRestarts && d.Observed.Rollout.Available
	isWell := d.Class == reason.Healthy || isBack
	return d.Target.Kind == inventory.GlobalIP && isWell && runsThere
}

// Diagnosis is the health of a namespace.
type Diagnosis struct {
	Namespace string
	// Cluster is the name of the CephCluster, or empty without one.
	Cluster string
	// Class is the worst class of Findings and Daemons.
	Class reason.Class
	// Findings are the cluster-wide states. There is always at least one, which is reason.Served if nothing else
	// applies.
	Findings []Finding
	Daemons  []Daemon
	// IsSkipped is true if rook-clusterset doesn't manage any daemon in the namespace. The first finding says why.
	IsSkipped bool
	// Token is reason.PeerTokenRight if a peer can use the peer token, and otherwise why it cannot.
	Token Finding
	// Since records when each state with a time limit began. The leader stores it, and passes it to the next diagnosis
	// in Input.Reported.
	Since map[string]metav1.Time
}

// Diagnose returns the health of a namespace.
func Diagnose(in Input) Diagnosis {
	e := &evaluation{Input: in, since: map[string]metav1.Time{}}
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

// Count returns how many daemons rook-clusterset manages (see IsCounted), and how many run at their global IPs.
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

// IsEmpty reports whether there is nothing to diagnose, as in a namespace that only holds Rook's operator.
func (d Diagnosis) IsEmpty() bool {
	if d.Cluster != "" || len(d.Daemons) > 0 {
		return false
	}
	// Disabled and Unnamed return diagnoses without a cluster or daemons, even though the namespace may have them.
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

// mostSevere lists the states that block clients or leave Ceph without redundancy, starting with the worst.
var mostSevere = []reason.Code{reason.QuorumEndangered, reason.MonsUnreachable, reason.PodRejected, reason.RookBlocked}

// Rank orders findings of the same class. The one with the lowest rank matters most.
func (f Finding) Rank() int {
	if i := slices.Index(mostSevere, f.Code); i >= 0 && f.Class == reason.Unhealthy {
		return i
	}
	if f.Code == reason.MonNotCreated {
		// This explains why a migration or a failover, which is only in progress too, doesn't get on.
		return len(mostSevere)
	}
	return len(mostSevere) + 1
}

// Cause returns the worst finding, or the first of several that have the same class and rank. If the finding is about a
// daemon, the daemon's name is added to the message.
func (d Diagnosis) Cause() (cause Finding) {
	isWorse := func(f Finding) bool {
		outranksCause := cause.Code == "" || f.Rank() < cause.Rank()
		return f.Class == d.Class && outranksCause
	}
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

// Advice returns the remedy in the form in which it is printed after the message. It is empty if there is no remedy.
func (f Finding) Advice() advice.Text {
	if f.Class == reason.InProgress && f.Code != reason.MigrationOff && !f.Remedy.IsZero() {
		return advice.Say("If this persists: %s", f.Remedy)
	}
	return f.Remedy
}

// Advised returns the message and the advice.
func (f Finding) Advised() advice.Text {
	if f.Remedy.IsZero() {
		return advice.Text{Words: f.Message}
	}
	return advice.Say("%s. %s", f.Message, f.Advice())
}

// String returns the message and the advice, for a condition.
func (f Finding) String() string { return reason.Shown(f.Advised()) }

// Err returns the message and the advice as an error, which carries the commands of the advice.
func (f Finding) Err() error { return findingError{f.Advised()} }

type findingError struct{ text advice.Text }

func (e findingError) Error() string { return e.text.Words }

// Commands is for advice.CommandsOf.
func (e findingError) Commands() []advice.Command { return e.text.Commands }

// evaluation holds the input of one call of Diagnose, and collects the start times for Diagnosis.Since.
type evaluation struct {
	Input
	since map[string]metav1.Time
}

// start returns when the state with this key began, or the current time if the state is new. It also records the key,
// so that the start time carries over to the next diagnosis.
func (e *evaluation) start(key string) time.Time {
	since := e.Reported.Since[key]
	if since.IsZero() || since.After(e.Now) {
		since = metav1.NewTime(e.Now.UTC().Truncate(time.Second))
	}
	e.since[key] = since
	return since.Time
}

// limit marks the finding as unhealthy if the state with this key has lasted longer than the limit.
func (e *evaluation) limit(f Finding, key string, limit time.Duration) Finding {
	if since := e.start(key); e.Now.Sub(since) > limit {
		f.Class = reason.Unhealthy
		f.Message += fmt.Sprintf("; unchanged since %s", since.UTC().Format(time.RFC3339))
	}
	return f
}

// withoutNeedlessRemedy removes the remedy of a healthy finding.
func withoutNeedlessRemedy(f Finding) Finding {
	if f.Class == reason.Healthy {
		f.Remedy = advice.Text{}
	}
	return f
}
