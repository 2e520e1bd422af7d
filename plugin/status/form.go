package status

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// Form is the status in JSON and YAML. docs/operate/troubleshooting.md#read-the-status documents the stable fields.
type Form struct {
	APIVersion string      `json:"apiVersion"`
	Kind       string      `json:"kind"`
	Time       metav1.Time `json:"time"`
	// Healthy is true if the exit code is 0.
	Healthy bool `json:"healthy"`
	// Class is the worst class of the namespaces, or unhealthy if the installation has a problem.
	Class      reason.Class      `json:"class"`
	Namespaces []namespaceStatus `json:"namespaces"`
	Daemons    []daemonStatus    `json:"daemons"`
	States     map[string]int    `json:"states"`
	// Problems concern the installation or a whole cluster. They make the status unhealthy, warnings do not.
	Problems []advice.Text `json:"problems"`
	Warnings []advice.Text `json:"warnings"`
	// PeerTokens describe for each CephCluster whether its peer token can be copied.
	PeerTokens []string `json:"-"`

	diagnoses []health.Diagnosis
	// ofInstallation are the problems that are not part of a diagnosis.
	ofInstallation []advice.Text
	// showsFindings is true if the output explains the findings, so that notes and the error needn't repeat them.
	showsFindings bool
}

type namespaceStatus struct {
	Namespace string       `json:"namespace"`
	Cluster   string       `json:"cluster,omitempty"`
	Class     reason.Class `json:"class"`
	// Findings are the states of the cluster as a whole.
	Findings []health.Finding `json:"findings"`
	// PeerToken says whether the peer token can be copied. It is nil for a cluster without global IPs.
	PeerToken *health.Finding `json:"peerToken,omitempty"`
	// Progress is nil unless a migration or a rollback is under way.
	Progress *progress `json:"progress,omitempty"`

	// isReported is true once the manager has stored a status, and isSettled if there is nothing left to wait for.
	isReported, isSettled bool
}

type daemonStatus struct {
	Namespace string `json:"namespace"`
	Type      string `json:"type"`
	ID        string `json:"id"`
	Service   string `json:"service"`
	// Valid and ValidReason are those of the export's Valid condition. They are empty if it has none.
	Valid       string       `json:"valid"`
	ValidReason string       `json:"validReason,omitempty"`
	GlobalIP    string       `json:"globalIP"`
	Exported    *metav1.Time `json:"exported,omitempty"`
	Deployment  string       `json:"deployment"`
	Endpoint    string       `json:"endpoint"`
	// Secret is the address of the mon in Rook's Secret. It is empty if the user cannot read the Secret.
	Secret  string       `json:"secret,omitempty"`
	State   string       `json:"state"`
	Class   reason.Class `json:"class"`
	Healthy bool         `json:"healthy"`
	Message string       `json:"message,omitempty"`
	Remedy  advice.Text  `json:"remedy,omitzero"`

	// conditions is the EXPORT VALID column.
	conditions string
}

func statusRow(diagnosed health.Daemon) daemonStatus {
	d := diagnosed.Observed
	row := daemonStatus{
		Namespace: d.Daemon.Namespace, Type: string(d.Daemon.Type), ID: d.Daemon.ID, Service: d.Daemon.Name(),
		Valid: string(d.Export.Valid), ValidReason: d.Export.ValidReason, conditions: validText(d.Export),
		GlobalIP:   rook.AddressText(d.Export.GlobalIP),
		Deployment: rook.AddressText(d.Address), Endpoint: rook.AddressText(d.Listed),
		State: string(diagnosed.Code), Class: diagnosed.Class, Healthy: diagnosed.Class == reason.Healthy,
		Remedy: diagnosed.Remedy,
	}
	if !d.Export.Created.IsZero() {
		row.Exported = &metav1.Time{Time: d.Export.Created.UTC()}
	}
	if diagnosed.Code != reason.OK {
		row.Message = diagnosed.Message
	}
	return row
}

func validText(export inventory.Export) string {
	text := string(export.Valid)
	switch {
	case !export.Exists:
		text = "no export"
	case export.Valid == "":
		text = "not reported"
	case export.Valid != metav1.ConditionTrue && export.ValidReason != "":
		text += " (" + export.ValidReason + ")"
	}
	return text + export.OtherProblems()
}

// newStatusForm returns the form with the fields that follow from the diagnoses and the problems of the installation.
func newStatusForm(now time.Time, diagnoses []health.Diagnosis, problems []advice.Text) Form {
	form := Form{
		APIVersion: output.APIVersion, Kind: "Status", Time: metav1.Time{Time: now.UTC()},
		Namespaces: []namespaceStatus{}, Daemons: []daemonStatus{}, States: map[string]int{},
		Problems: append([]advice.Text{}, problems...), Warnings: []advice.Text{}, PeerTokens: []string{},
		diagnoses: diagnoses, ofInstallation: problems,
	}
	for _, d := range diagnoses {
		form.Namespaces = append(form.Namespaces,
			namespaceStatus{Namespace: d.Namespace, Cluster: d.Cluster, Class: d.Class, Findings: d.Findings})
		for _, finding := range d.Findings {
			if finding.Class == reason.Unhealthy {
				form.Problems = append(form.Problems, finding.Advised())
			}
		}
		for i := range d.Daemons {
			form.Daemons = append(form.Daemons, statusRow(d.Daemons[i]))
			form.States[string(d.Daemons[i].Code)]++
		}
	}
	form.Class, _ = form.cause()
	form.Healthy = form.Class == reason.Healthy
	return form
}

// addMigration adds the state of the migration to the namespace with this index, and returns that namespace.
func (f *Form) addMigration(i int, e cluster.Examined) *namespaceStatus {
	n := &f.Namespaces[i]
	n.Progress, n.isReported, n.isSettled = progressOf(e), e.Published != nil, isSettled(e)
	return n
}

// cause returns the class of the whole status, and the first reason for it.
func (f Form) cause() (reason.Class, string) {
	switch {
	case len(f.ofInstallation) > 0:
		return reason.Unhealthy, f.ofInstallation[0].Words
	case len(f.diagnoses) == 0:
		return reason.Unknown, "no enabled namespace has a CephCluster"
	}
	worst := health.Worst(f.diagnoses)
	if worst.IsEmpty() {
		return worst.Class, worst.Cause().Message + ". Select the CephCluster's namespace with -n, or use -A"
	}
	return worst.Class, worst.Cause().Message
}

// verdict returns the error that gives the command its exit code.
func (f Form) verdict() error {
	class, cause := f.cause()
	if f.showsFindings && f.isQuiet() {
		return output.ErrStillInProgress
	}
	hasNamespaceFinding := len(f.diagnoses) > 0 && !health.Worst(f.diagnoses).IsEmpty()
	isPrinted := len(f.ofInstallation) > 0 || hasNamespaceFinding
	if f.showsFindings && isPrinted {
		cause = "see the messages above"
	}
	return output.ClassError(class, cause)
}

// isQuiet returns whether migrations are under way, and nothing needs the admin.
func (f Form) isQuiet() bool {
	return f.Class == reason.InProgress && !slices.ContainsFunc(f.Namespaces, func(n namespaceStatus) bool {
		return n.Class != reason.Healthy && !n.Progress.isQuiet()
	})
}

// unexplained returns the diagnoses without the states that the progress of a migration shows in plain words.
func (f Form) unexplained() []health.Diagnosis {
	diagnoses := slices.Clone(f.diagnoses)
	for i := range diagnoses {
		d, p := &diagnoses[i], f.Namespaces[i].Progress
		if p == nil {
			continue
		}
		d.Findings = slices.DeleteFunc(slices.Clone(d.Findings), func(found health.Finding) bool {
			return p.isQuiet() || found.Code == reason.Migrating || found.Code == reason.RollingBack
		})
		d.Daemons = slices.DeleteFunc(slices.Clone(d.Daemons), func(daemon health.Daemon) bool {
			return p.states[daemon.Observed.Daemon.Name()] != ""
		})
	}
	return diagnoses
}

// shownState returns the STATE column of a daemon.
func (f Form) shownState(d daemonStatus) string {
	for _, n := range f.Namespaces {
		if n.Namespace == d.Namespace && n.Progress != nil {
			return cmp.Or(n.Progress.states[d.Service], d.State)
		}
	}
	return d.State
}

// warnings returns the warnings that no printed finding quotes.
func (f Form) warnings() []advice.Text {
	return slices.DeleteFunc(slices.Clone(f.Warnings), func(warning advice.Text) bool {
		return f.showsFindings && slices.ContainsFunc(f.diagnoses, func(d health.Diagnosis) bool {
			text, isOfNamespace := strings.CutPrefix(warning.Words, d.Namespace+": ")
			return isOfNamespace && isQuoted(d, text)
		})
	})
}

// printWarnings prints a warning that several namespaces have only once.
func (f Form) printWarnings(w io.Writer) {
	var warnings []advice.Warning
	for _, text := range f.warnings() {
		warning := advice.Warning{Text: text.Words, Commands: text.Commands, IsUnlabelled: true}
		for _, d := range f.diagnoses {
			if rest, isOfNamespace := strings.CutPrefix(text.Words, d.Namespace+": "); isOfNamespace {
				warning.Subject, warning.Text = d.Namespace, rest
			}
		}
		warnings = append(warnings, warning)
	}
	output.Warn(w, warnings...)
}

// show prints the problems of the installation first, and the warnings last.
func (f Form) show(out, errOut io.Writer, outputFlags *output.Flags, withNamespace bool) error {
	for _, problem := range f.ofInstallation {
		output.PrintAdvice(errOut, "", problem)
	}
	err := f.print(out, outputFlags, withNamespace)
	f.printWarnings(errOut)
	return err
}

// print starts with what is unhealthy, so that a table of daemons that are ok doesn't hide it.
func (f Form) print(w io.Writer, outputFlags *output.Flags, withNamespace bool) error {
	unhealthy, others := findingsOf(f.unexplained()...)
	commands := map[advice.Command]bool{}
	if outputFlags.ForPeople() && !outputFlags.NoHeaders && len(unhealthy) > 0 {
		printFindings(w, unhealthy, commands)
		fmt.Fprintln(w)
	}
	table := output.NewTable(5, "Name", "Global IP", "Advertises", "Export age", "State", "Class", "In mon endpoints",
		"In mon_host", "Export valid")
	for _, d := range f.Daemons {
		table.Rows = append(table.Rows, output.NewRow(daemonKind, d.Namespace, d.Service, d.Service, d.GlobalIP,
			d.Deployment, d.age(f.Time.Time), f.shownState(d), string(d.Class), d.Endpoint, d.Secret, d.conditions))
	}
	if more, err := outputFlags.Print(w, f, table, withNamespace); !more {
		return err
	}
	printFindings(w, others, commands)
	if !slices.ContainsFunc(f.Namespaces, func(n namespaceStatus) bool { return n.Progress != nil }) {
		output.PrintText(w, "", f.summary())
	}
	for i, n := range f.Namespaces {
		if n.Progress != nil {
			output.PrintText(w, "", n.Progress.String())
		}
		if n.Progress == nil || n.Class != reason.InProgress {
			output.PrintText(w, "", f.diagnoses[i].Summary())
		}
	}
	for _, line := range f.PeerTokens {
		if !slices.ContainsFunc(f.diagnoses, func(d health.Diagnosis) bool { return isQuoted(d, line) }) {
			output.PrintText(w, "", line)
		}
	}
	return nil
}

func (r daemonStatus) age(now time.Time) string {
	if r.Exported == nil {
		return ""
	}
	return duration.HumanDuration(now.Sub(r.Exported.Time))
}

// summary counts the daemons by state. Those without a managed address are named apart.
func (f Form) summary() string {
	total, removed, unmanaged, byState := 0, 0, 0, map[reason.Code]int{}
	for _, diagnosis := range f.diagnoses {
		for i := range diagnosis.Daemons {
			switch d := &diagnosis.Daemons[i]; {
			case d.IsCounted():
				total++
				byState[d.Code]++
			case d.IsRemoved():
				removed++
			default:
				unmanaged++
			}
		}
	}
	text := "no daemons"
	if total > 0 {
		var states []string
		for _, state := range slices.Sorted(maps.Keys(byState)) {
			states = append(states, fmt.Sprintf("%d %s", byState[state], state))
		}
		text = count(total, "daemon") + ": " + strings.Join(states, ", ")
	}
	var others []string
	if removed > 0 {
		others = append(others, count(removed, "removed daemon"))
	}
	if unmanaged > 0 {
		others = append(others, count(unmanaged, "daemon")+" on the host network")
	}
	if len(others) > 0 {
		text += "; not counted: " + strings.Join(others, ", ")
	}
	return text
}

// addSecrets adds the mon addresses in the Secret that every daemon reads. It first checks whether the user may read
// the Secret, so that the audit log contains no denied access to Secrets.
func addSecrets(ctx context.Context, c client.Client, rows []daemonStatus) {
	secrets := map[string]*corev1.Secret{}
	for i := range rows {
		row := &rows[i]
		secret, known := secrets[row.Namespace]
		if !known {
			secret = readSecret(ctx, c, row.Namespace)
			secrets[row.Namespace] = secret
		}
		if secret != nil && row.Type == string(rook.Mon) {
			row.Secret = rook.AddressText(monlist.MonHosts(secret)[row.ID])
		}
	}
}

func readSecret(ctx context.Context, c client.Client, namespace string) *corev1.Secret {
	review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{
		ResourceAttributes: &authorizationv1.ResourceAttributes{
			Verb: "get", Resource: "secrets", Namespace: namespace, Name: rook.ConfigSecretName,
		},
	}}
	if err := c.Create(ctx, review); err != nil || !review.Status.Allowed {
		return nil
	}
	secret := &corev1.Secret{}
	if err := c.Get(ctx, client.ObjectKey{Namespace: namespace, Name: rook.ConfigSecretName}, secret); err != nil {
		return nil
	}
	return secret
}

const daemonKind = "apps/v1 Deployment"
