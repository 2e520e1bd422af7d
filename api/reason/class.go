package reason

import (
	"slices"
	"strings"
)

// Class says whether a state needs an admin. All commands, conditions and metrics show the same one.
type Class string

// The classes.
const (
	// Healthy needs no action.
	Healthy Class = "healthy"
	// InProgress ends without an admin, or is paused by one.
	InProgress Class = "in_progress"
	// Unknown means that the state could not be read.
	Unknown Class = "unknown"
	// Unhealthy needs an admin. It is the only class that fires an alert.
	Unhealthy Class = "unhealthy"
)

// bySeverity has the classes from the best to the worst.
var bySeverity = []Class{Healthy, InProgress, Unknown, Unhealthy}

// Worse returns the worse one of two classes.
func (c Class) Worse(other Class) Class {
	if slices.Index(bySeverity, other) > slices.Index(bySeverity, c) {
		return other
	}
	return c
}

// Words returns the class as a sentence has it.
func (c Class) Words() string { return strings.ReplaceAll(string(c), "_", " ") }

// Event returns the class in CamelCase, for the reason of a condition.
func (c Class) Event() string { return Code(c).Event() }

// Class returns the class in which a state begins. Package health decides when it has lasted too long. The class is
// empty for a code that is no state.
func (c Code) Class() Class { return remedies[c].class }

// Remedy returns what an admin does about the state of a daemon or of a namespace. It is empty for a state that never
// needs an action. daemon is the name of the Deployment.
func (c Code) Remedy(namespace, daemon string) string {
	return strings.NewReplacer(anyNamespace, namespace, anyDaemon, daemon).Replace(remedies[c].text)
}
