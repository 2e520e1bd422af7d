package reason

import (
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
)

// Class says whether a state needs an admin's attention. The commands, the conditions and the metrics all show the same
// class for a state.
type Class string

// The classes of states.
const (
	// Healthy means that there is nothing to do.
	Healthy Class = "healthy"
	// InProgress means that the state will end without an admin's help, or that an admin has paused the work.
	InProgress Class = "in_progress"
	// Unknown means that the state couldn't be read.
	Unknown Class = "unknown"
	// Unhealthy means that an admin has to act. It is the only class that fires an alert.
	Unhealthy Class = "unhealthy"
)

// bySeverity lists the classes from best to worst.
var bySeverity = []Class{Healthy, InProgress, Unknown, Unhealthy}

// Worse returns the more severe of the two classes.
func (c Class) Worse(other Class) Class {
	if slices.Index(bySeverity, other) > slices.Index(bySeverity, c) {
		return other
	}
	return c
}

// Words returns the class for use in a sentence, such as "in progress".
func (c Class) Words() string { return strings.ReplaceAll(string(c), "_", " ") }

// Event returns the class in CamelCase, for the reason of a condition.
func (c Class) Event() string { return Code(c).Event() }

// Class returns the initial class of a state, or "" for a code that isn't a state. Package health makes a state
// unhealthy if it lasts too long.
func (c Code) Class() Class { return remedies[c].class }

// Remedy returns what an admin can do about the state, with the namespace and the name of the daemon's Deployment
// filled in. It is empty for a state that never requires any action.
func (c Code) Remedy(namespace, daemon string) advice.Text {
	remedy := advice.Text{Words: remedies[c].text}
	for _, command := range offered {
		if strings.Contains(remedy.Words, command.String()) {
			remedy.Commands = append(remedy.Commands, command)
		}
	}
	return remedy.Fill(anyDaemon, daemon).Fill(anyNamespace, namespace)
}

// Remedy returns the remedy of the cause if it has one. Otherwise, it returns that of the code, followed by the command
// for this case.
func (e Reason) Remedy(namespace, daemon string) advice.Text {
	if ofCause := clusterCauses[e.ClusterCause].remedy; ofCause != "" {
		return advice.Text{Words: ofCause}
	}
	return advice.Join(e.Code.Remedy(namespace, daemon), e.advice())
}

// Advised returns a message about the reason, followed by the command for this case.
func (e Reason) Advised(message string) advice.Text {
	if command := e.advice(); !command.IsZero() {
		return advice.Say("%s. %s", message, command)
	}
	return advice.Text{Words: message}
}

func (e Reason) advice() advice.Text {
	if !e.Command.IsSafeToPaste() {
		return advice.Text{}
	}
	return e.Command.After(introductions[e.Code])
}
