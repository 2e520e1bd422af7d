package cli

import (
	"context"
	"errors"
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

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/probe"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// statusForm is the status in JSON and YAML. docs/status.md documents the stable fields.
type statusForm struct {
	APIVersion string      `json:"apiVersion"`
	Kind       string      `json:"kind"`
	Time       metav1.Time `json:"time"`
	// Healthy is true if the exit code is 0.
	Healthy bool           `json:"healthy"`
	Daemons []daemonStatus `json:"daemons"`
	States  map[string]int `json:"states"`
	// Problems concern the whole installation. They make the status unhealthy, warnings do not.
	Problems []string `json:"problems"`
	Warnings []string `json:"warnings"`
	// PeerTokens describe for each CephCluster whether its peer token can be copied.
	PeerTokens []string `json:"peerTokens"`
}

type daemonStatus struct {
	Namespace  string       `json:"namespace"`
	Type       string       `json:"type"`
	ID         string       `json:"id"`
	Service    string       `json:"service"`
	Valid      string       `json:"valid"`
	GlobalIP   string       `json:"globalIP"`
	Exported   *metav1.Time `json:"exported,omitempty"`
	Deployment string       `json:"deployment"`
	Endpoint   string       `json:"endpoint"`
	// Secret is the address of the mon in Rook's Secret. It is empty if the user cannot read the Secret.
	Secret  string `json:"secret,omitempty"`
	State   string `json:"state"`
	Healthy bool   `json:"healthy"`
	Message string `json:"message,omitempty"`
}

func statusRow(d inventory.Daemon) daemonStatus {
	row := daemonStatus{
		Namespace: d.Daemon.Namespace, Type: string(d.Daemon.Type), ID: d.Daemon.ID, Service: d.Daemon.Name(),
		Valid: validText(d.Export), GlobalIP: rook.AddressText(d.Export.GlobalIP),
		Deployment: rook.AddressText(d.Address), Endpoint: rook.AddressText(d.Listed),
	}
	if !d.Export.Created.IsZero() {
		row.Exported = &metav1.Time{Time: d.Export.Created.UTC()}
	}
	state := d.State()
	row.State = string(state.Code)
	row.Healthy = state.Code.Class() == reason.Healthy || state.Code == reason.HostNetwork && !d.Daemon.Type.IsMonOrOSD()
	if state.Code != reason.OK {
		row.Message = state.String()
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

// newStatusForm returns the form with the fields that follow from the rows and the notes.
func newStatusForm(now time.Time, rows []daemonStatus, problems []string) statusForm {
	form := statusForm{
		APIVersion: probe.StatusVersion, Kind: "Status", Time: metav1.Time{Time: now.UTC()},
		Daemons: append([]daemonStatus{}, rows...), States: map[string]int{},
		Problems: append([]string{}, problems...), Warnings: []string{}, PeerTokens: []string{},
	}
	for _, row := range rows {
		form.States[row.State]++
	}
	form.Healthy = verdict(rows, problems) == nil
	return form
}

func verdict(rows []daemonStatus, problems []string) error {
	bad := len(slices.DeleteFunc(slices.Clone(rows), func(r daemonStatus) bool { return r.Healthy }))
	switch {
	case bad > 0:
		return unhealthyError{fmt.Errorf("%d of %d daemons are not at their global IPs", bad, len(rows))}
	case len(rows) == 0:
		return unhealthyError{
			errors.New("no mon or OSD was found: select the namespace of the CephCluster with -n, or all with -A"),
		}
	case len(problems) > 0:
		return unhealthyError{errors.New(problems[0])}
	}
	return nil
}

func (f statusForm) print(w io.Writer, output *outputFlags, withNamespace bool) error {
	table := newTable(5, "Name", "Global IP", "Deployment", "Age", "State", "Endpoint", "Secret", "Conditions")
	var problems []finding
	for _, d := range f.Daemons {
		table.Rows = append(table.Rows, newRow(daemonKind, d.Namespace, d.Service,
			d.Service, d.GlobalIP, d.Deployment, d.age(f.Time.Time), d.State, d.Endpoint, d.Secret, d.Valid))
		if d.Message != "" {
			problems = append(problems, finding{d.State, d.Namespace + "/" + d.Service, d.Message})
		}
	}
	if more, err := output.print(w, f, table, withNamespace); !more {
		return err
	}
	printFindings(w, problems)
	for _, line := range slices.Concat([]string{f.summary()}, f.PeerTokens) {
		printText(w, "", line)
	}
	return nil
}

func (r daemonStatus) age(now time.Time) string {
	if r.Exported == nil {
		return ""
	}
	return duration.HumanDuration(now.Sub(r.Exported.Time))
}

func (f statusForm) summary() string {
	if len(f.Daemons) == 0 {
		return "no daemons"
	}
	var states []string
	for _, state := range slices.Sorted(maps.Keys(f.States)) {
		states = append(states, fmt.Sprintf("%d %s", f.States[state], state))
	}
	return count(len(f.Daemons), "daemon") + ": " + strings.Join(states, ", ")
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
