package advice

import (
	"slices"
	"strings"
)

// Warning is a risk that the user should know about, but that doesn't stop the command.
type Warning struct {
	// Subject names what the warning is about, such as a cluster, a pool or a PVC. It is empty for a warning about the
	// whole command.
	Subject string
	// Text describes the risk. It doesn't name the subject, so that it is the same for all subjects that have the risk.
	Text string
	// Remedy says what to do. It can be empty.
	Remedy string
	// Command ends the message, unless it is the zero value.
	Command Command
	// Commands are the ones that Text and Remedy contain.
	Commands []Command
	// Connection selects the subject's cluster in the commands of the warning. If it is nil, the writer's is used.
	Connection *Connection
	// IsUnlabelled leaves out the word "warning", for a list that consists of such remarks.
	IsUnlabelled bool
}

// String returns the warning as one message.
func (w Warning) String() string {
	text := w.Text
	if w.Remedy != "" {
		text = strings.TrimSuffix(text, ".") + ". " + w.Remedy
	}
	if w.Command != (Command{}) {
		text = w.Command.After(text).Words
	}
	switch {
	case w.Subject == "" && w.IsUnlabelled:
		return text
	case w.Subject == "":
		return "Warning: " + text
	case w.IsUnlabelled:
		return w.Subject + ": " + text
	}
	return w.Subject + ": warning: " + text
}

// IsLike returns whether two warnings describe the same risk, whatever their subjects are.
func (w Warning) IsLike(other Warning) bool {
	return w.Text == other.Text && w.Remedy == other.Remedy && w.Command == other.Command
}

// MergeWarnings returns one warning for those that only differ in their subjects. It names all of those subjects.
func MergeWarnings(warnings []Warning) []Warning {
	var merged []Warning
	for _, first := range warnings {
		if slices.ContainsFunc(merged, first.IsLike) {
			continue
		}
		var subjects []string
		for _, w := range warnings {
			if w.IsLike(first) && w.Subject != "" && !slices.Contains(subjects, w.Subject) {
				subjects = append(subjects, w.Subject)
			}
		}
		first.Subject = strings.Join(subjects, ", ")
		merged = append(merged, first)
	}
	return merged
}
