// Package advice defines the commands, links and warnings with which messages tell an admin what to do next. It only
// builds text, so deciding when to give advice and printing it belong to its callers.
//
// A command is a value, which travels in a Text, an Error or a Warning to the program that prints it. That program adds
// the connection flags with Command.Line. No message is ever searched for commands that it doesn't carry, because a
// message can quote other people.
package advice

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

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

// After returns the words, followed by a colon and the command.
func (c Command) After(words string) Text { return Say("%s: %s", words, c) }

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

// define returns a function that fills in the values of a command.
func define(where place, format string) func(values ...any) Command {
	return func(values ...any) Command {
		isOdd := func(value any) bool { return !plainValue.MatchString(fmt.Sprint(value)) }
		return Command{text: fmt.Sprintf(format, values...), place: where, isPlain: !slices.ContainsFunc(values, isOdd)}
	}
}

// anyValue matches a value in a command. It doesn't match flags or shell syntax, because a value can come from a peer.
const anyValue = `\w[\w:,./-]*`

var plainValue = regexp.MustCompile("^" + anyValue + "$")

// patternOf matches a whole command of this format, and captures its values.
func patternOf(format string) *regexp.Regexp {
	return regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(format), "%s", "("+anyValue+")") + "$")
}
