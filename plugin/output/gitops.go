package output

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/internal/kube/gitops"
)

// argoCDNamespace is the default namespace of Argo CD, which its marks don't name.
const argoCDNamespace = "argocd"

// ownedChange is the advice that replaces a command which a GitOps tool would undo.
type ownedChange struct {
	// urgent introduces the commands, and commit the fields.
	urgent, commit string
	commands       []advice.Command
	fields         advice.Fields
}

// ownedChangeOf returns the advice for a command, and whether a GitOps tool manages the object that it changes.
func ownedChangeOf(command advice.Command, to advice.Connection) (ownedChange, bool) {
	change, isDeclarable := command.Change()
	if !isDeclarable || to.Read == nil {
		return ownedChange{}, false
	}
	object := to.Read(change.Object)
	if object == nil {
		return ownedChange{}, false
	}
	owner, isOwned := gitops.OwnerOf(object)
	if !isOwned {
		return ownedChange{}, false
	}
	if !change.IsUrgent {
		return ownedChange{
			commit: fmt.Sprintf("%s manages %s, so commit this to the %s's manifest:",
				owner, change.Object, change.Object.Kind),
			fields: change.Fields,
		}, true
	}
	return ownedChange{
		urgent:   fmt.Sprintf("%s would undo a change of %s, so suspend the tool first:", owner, change.Object),
		commands: append(suspend(owner), command),
		commit:   fmt.Sprintf("Before you resume the tool, commit this to the %s's manifest:", change.Object.Kind),
		fields:   change.Fields,
	}, true
}

// suspend returns the command that suspends an owner, unless its marks don't name it.
func suspend(owner gitops.Owner) []advice.Command {
	switch {
	case owner.Name == "":
		return nil
	case owner.Kind == gitops.Application:
		return []advice.Command{advice.SuspendArgoCD(cmp.Or(owner.Namespace, argoCDNamespace), owner.Name)}
	case owner.Namespace == "":
		return nil
	case owner.Kind == gitops.HelmRelease:
		return []advice.Command{advice.SuspendFlux(owner.Namespace, "helmrelease", owner.Name)}
	}
	return []advice.Command{advice.SuspendFlux(owner.Namespace, "kustomization", owner.Name)}
}

func (c ownedChange) print(w io.Writer) {
	if c.urgent != "" {
		printWrapped(w, "  ", c.urgent)
	}
	for _, command := range c.commands {
		printLine(w, command)
	}
	printWrapped(w, "  ", c.commit)
	// The fields only have strings and booleans.
	text, _ := yaml.Marshal(c.fields)
	for line := range strings.Lines(string(text)) {
		fmt.Fprint(w, "    "+line)
	}
}

// oneLine returns the advice for a message in JSON or YAML output.
func (c ownedChange) oneLine(to advice.Connection) string {
	parts := []string{c.urgent}
	for _, command := range c.commands {
		parts = append(parts, "`"+command.Line(to)+"`")
	}
	text, _ := json.Marshal(c.fields)
	return strings.TrimSpace(strings.Join(append(parts, c.commit, string(text)), " "))
}
