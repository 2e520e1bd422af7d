// Package advice defines the commands, links and warnings with which messages tell an admin what to do next. It only
// builds text, so deciding when to give advice and printing it belong to its callers.
//
// A command is a value, which travels in an Error or a Warning to the program that prints it. That program adds the
// connection flags with Command.Line. Only the manager's diagnoses and checks have their commands as text, because the
// leader stores them in a status. Cut is for those messages alone.
package advice

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// place is where a command has to run.
type place int

const (
	inCluster place = iota
	inPeer
	inToolbox
	// inBoth is for a command that names its contexts itself.
	inBoth
)

// Command is a shell command that a message recommends, without the flags that select the cluster.
type Command struct {
	text  string
	place place
	// line is the command with its flags, once For has chosen them.
	line string
	// isPlain is true if all values in the command match anyValue.
	isPlain bool
}

// String returns the command in backquotes, as it appears in a message.
func (c Command) String() string { return "`" + cmp.Or(c.line, c.text) + "`" }

// IsSafeToPaste returns false if one of the command's values could be a flag or shell syntax, which is possible for a
// name that comes from a peer. It also returns false for the zero value.
func (c Command) IsSafeToPaste() bool { return c.isPlain }

// After returns the text, followed by a colon and the command.
func (c Command) After(text string) string { return text + ": " + c.String() }

// Connection says how the reader of a message connects to the clusters.
type Connection struct {
	// Flags select this cluster. Each has the form --name=value.
	Flags []string
	// PeerFlags select the other cluster. They are empty if that cluster is unknown.
	PeerFlags []string
	// Read returns the metadata of an object that a command changes, or nil if it is unknown. Read itself may be nil.
	Read func(Object) metav1.Object
}

// UnknownContext is the placeholder flag for a cluster whose context is unknown. It makes the command fail until the
// user replaces it, which is safer than running in the wrong cluster.
const UnknownContext = "--context=CONTEXT_OF_THAT_CLUSTER"

// Line returns the command with its connection flags, for a POSIX shell.
func (c Command) Line(to Connection) string {
	if c.line != "" {
		return c.line
	}
	flags := to.Flags
	switch {
	case c.place == inToolbox:
		flags = nil
	case c.place == inBoth:
		flags = slices.DeleteFunc(slices.Clone(flags),
			func(flag string) bool { return !strings.HasPrefix(flag, "--kubeconfig=") })
	case c.place == inPeer && len(to.PeerFlags) == 0:
		flags = []string{UnknownContext}
	case c.place == inPeer:
		flags = to.PeerFlags
	}
	// Put the flags early, so that a partly copied line still has them. However, kubectl doesn't accept flags before
	// the name of a plugin, and subctl's flags belong to its subcommands.
	words := strings.Fields(c.text)
	position := 1
	if words[0] == "subctl" || words[1] == "rook-clusterset" {
		position = 3
	}
	if words[0] == "echo" {
		position = slices.Index(words, "kubectl") + 1
	}
	for i, flag := range flags {
		words = slices.Insert(words, position+i, quote(flag))
	}
	return strings.Join(words, " ")
}

var plainWord = regexp.MustCompile(`^[\w@%+=:,./-]+$`)

func quote(word string) string {
	if plainWord.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// formats has every command that define has registered, with %s in place of its values.
var formats []Command

// define registers a command so that Cut can find it, and returns a function that fills in its values.
func define(where place, format string) func(values ...any) Command {
	formats = append(formats, Command{text: format, place: where})
	return func(values ...any) Command {
		isOdd := func(value any) bool { return !plainValue.MatchString(fmt.Sprint(value)) }
		return Command{text: fmt.Sprintf(format, values...), place: where, isPlain: !slices.ContainsFunc(values, isOdd)}
	}
}

// anyValue matches a value in a command. It doesn't match flags or shell syntax, because messages also quote other
// programs, whose text must not be able to forge a harmful command.
const anyValue = `\w[\w:,./-]*`

var plainValue = regexp.MustCompile("^" + anyValue + "$")

// anyCommand matches any registered command in backquotes. It has one capturing group for each entry of formats.
var anyCommand = sync.OnceValue(func() *regexp.Regexp {
	groups := make([]string, len(formats))
	for i, format := range formats {
		groups[i] = "(" + strings.ReplaceAll(regexp.QuoteMeta(format.text), "%s", anyValue) + ")"
	}
	return regexp.MustCompile("`(?:" + strings.Join(groups, "|") + ")`")
})

// Cut splits a message of the manager's diagnoses or checks around its first command. Don't use it for any other text,
// least of all for text that quotes a peer. It only finds the commands that this package defines, and doesn't find one
// whose end was cut off when the message was shortened.
func Cut(message string) (before string, command Command, after string, found bool) {
	match := anyCommand().FindStringSubmatchIndex(message)
	if match == nil {
		return message, Command{}, "", false
	}
	for i, format := range formats {
		if start, end := match[2*i+2], match[2*i+3]; start >= 0 {
			command = Command{text: message[start:end], place: format.place, isPlain: true}
		}
	}
	return message[:match[0]], command, message[match[1]:], true
}

// CutAll returns all commands that Cut finds in a message.
func CutAll(message string) []Command {
	_, command, after, found := Cut(message)
	if !found {
		return nil
	}
	return append([]Command{command}, CutAll(after)...)
}
