package output

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// sharedWarning is a warning with all the subjects that have it.
type sharedWarning struct {
	advice.Warning

	subjects    []string
	connections []advice.Connection
	// writer has printed the warning, and is nil until then. The numbers say for how many subjects and connections.
	writer             io.Writer
	printed            int
	printedConnections int
}

func (s *sharedWarning) about(subjects []string) advice.Warning {
	w := s.Warning
	w.Subject = strings.Join(subjects, ", ")
	return w
}

// commandsIn returns the commands that a part of the warning's message can contain.
func (s *sharedWarning) commandsIn(part string) []advice.Command {
	commands := slices.DeleteFunc(slices.Clone(s.Commands),
		func(command advice.Command) bool { return !strings.Contains(part, command.String()) })
	if s.Command != (advice.Command{}) {
		commands = append(commands, s.Command)
	}
	return commands
}

// warningLog has the warnings of one run of a command, in the order in which they occurred.
type warningLog struct {
	mu       sync.Mutex
	warnings []*sharedWarning
}

func (l *warningLog) add(warnings []advice.Warning) {
	for _, w := range warnings {
		isSame := func(s *sharedWarning) bool { return s.IsLike(w) }
		i := slices.IndexFunc(l.warnings, isSame)
		if i < 0 {
			i, l.warnings = len(l.warnings), append(l.warnings, &sharedWarning{Warning: w})
		}
		shared := l.warnings[i]
		if w.Subject != "" && !slices.Contains(shared.subjects, w.Subject) {
			shared.subjects = append(shared.subjects, w.Subject)
		}
		isKnown := func(c advice.Connection) bool { return slices.Equal(c.Flags, w.Connection.Flags) }
		if w.Connection != nil && !slices.ContainsFunc(shared.connections, isKnown) {
			shared.connections = append(shared.connections, *w.Connection)
		}
	}
}

// hasPrintedRemedy returns whether another warning has shown the remedy. One with a command always counts as new,
// because the command can be for another cluster.
func (l *warningLog) hasPrintedRemedy(warning *sharedWarning) bool {
	remedy := warning.Remedy
	if len(warning.commandsIn(remedy)) > 0 || remedy == "" {
		return false
	}
	return slices.ContainsFunc(l.warnings, func(s *sharedWarning) bool { return s.writer != nil && s.Remedy == remedy })
}

// Warn prints the warnings that the command hasn't printed yet. Every warning of the plugin goes through this function,
// which is safe for concurrent use.
//
// Warnings that only differ in their subjects become one that names them all. If a warning was printed by an earlier
// call, FlushWarnings names its new subjects. Only the writers of NewTerminals remember earlier calls.
func Warn(w io.Writer, warnings ...advice.Warning) {
	log := logOf(w)
	log.mu.Lock()
	defer log.mu.Unlock()
	log.add(warnings)
	for _, shared := range log.warnings {
		if shared.writer != nil {
			continue
		}
		warning := shared.about(shared.subjects)
		if log.hasPrintedRemedy(shared) {
			warning.Remedy = "Follow the advice above."
		}
		text := advice.Text{Words: warning.String(), Commands: shared.commandsIn(warning.String())}
		printText(w, "", text, shared.connections)
		shared.writer = w
		shared.printed, shared.printedConnections = len(shared.subjects), len(shared.connections)
	}
}

// quoteLength is the number of bytes of a warning that are enough to find it in the output.
const quoteLength = 40

// FlushWarnings names the subjects that have got a warning since it was printed, and repeats its command for
// their clusters. It has to be called before the user is asked a question, and when the command ends.
func FlushWarnings(w io.Writer) {
	log := logOf(w)
	log.mu.Lock()
	defer log.mu.Unlock()
	for _, shared := range log.warnings {
		if later := shared.subjects[shared.printed:]; len(later) > 0 {
			PrintText(shared.writer, "", fmt.Sprintf("The warning %q above also applies to %s.",
				reason.Shorten(shared.Text, quoteLength), strings.Join(later, ", ")))
			shared.printed = len(shared.subjects)
		}
		if commands := shared.commandsIn(shared.Remedy); len(commands) > 0 {
			for _, later := range shared.connections[shared.printedConnections:] {
				PrintCommand(About(shared.writer, later), commands[0])
			}
		}
		shared.printedConnections = len(shared.connections)
	}
}

func logOf(w io.Writer) *warningLog {
	if t, _ := w.(Terminal); t.warnings != nil {
		return t.warnings
	}
	return &warningLog{}
}
