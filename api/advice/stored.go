package advice

import (
	"regexp"
	"slices"
)

// storedCommands match the commands that the leader can store in a field of a status.
var storedCommands []*regexp.Regexp

// storable is like define, for a command that only the leader can recommend, and that reaches the plugin in a status.
func storable(format string) func(values ...any) Command {
	storedCommands = append(storedCommands, patternOf(format))
	return define(inCluster, format)
}

// Stored returns the value of a field that holds nothing but this command.
func (c Command) Stored() string { return c.text }

// Restore returns the command of such a field, or the zero value if the leader wouldn't have written that value.
func Restore(field string) Command {
	if !slices.ContainsFunc(storedCommands, func(pattern *regexp.Regexp) bool { return pattern.MatchString(field) }) {
		return Command{}
	}
	return Command{text: field, isPlain: true}
}
