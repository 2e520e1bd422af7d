// Package advice has the commands that messages recommend. The leader stores messages as text, and does not know how
// their reader connects to the cluster. So a message has a command between backquotes, and the program that prints the
// message finds the command again and adds the connection flags.
package advice

import (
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
)

// Command is a command without connection flags.
type Command struct {
	text  string
	place place
}

// String returns the command as a message contains it.
func (c Command) String() string { return "`" + c.text + "`" }

// After returns a message that ends with the command.
func (c Command) After(text string) string { return text + ": " + c.String() }

// Connection has the flags that select the clusters, each as --name=value.
type Connection struct {
	Flags []string
	// PeerFlags select the other cluster. They are empty if it is unknown.
	PeerFlags []string
	// Read returns the metadata of an object that a command changes, or nil if that is unknown. Read can be nil.
	Read func(Object) metav1.Object
}

// UnknownContext is the flag for a cluster whose context is unknown. The command fails until the user replaces it,
// instead of running in the wrong cluster.
const UnknownContext = "--context=CONTEXT_OF_THAT_CLUSTER"

// Line returns the command with its connection flags, for a POSIX shell.
func (c Command) Line(to Connection) string {
	flags := to.Flags
	switch {
	case c.place == inToolbox:
		flags = nil
	case c.place == inPeer && len(to.PeerFlags) == 0:
		flags = []string{UnknownContext}
	case c.place == inPeer:
		flags = to.PeerFlags
	}
	// The flags come early, so that a line that is copied in part still has them. kubectl accepts none before the name
	// of a plugin, and the flags of subctl belong to its subcommands.
	words, position := strings.Fields(c.text), 1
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

// formats are all commands, with %s for their values.
var formats []Command

func define(where place, format string) func(values ...any) Command {
	formats = append(formats, Command{text: format, place: where})
	return func(values ...any) Command { return Command{text: fmt.Sprintf(format, values...), place: where} }
}

// anyValue matches neither a flag nor syntax of the shell, because messages also quote the text of other programs.
const anyValue = `\w[\w:,./-]*`

// anyCommand has one group for each format.
var anyCommand = sync.OnceValue(func() *regexp.Regexp {
	groups := make([]string, len(formats))
	for i, format := range formats {
		groups[i] = "(" + strings.ReplaceAll(regexp.QuoteMeta(format.text), "%s", anyValue) + ")"
	}
	return regexp.MustCompile("`(?:" + strings.Join(groups, "|") + ")`")
})

// Cut returns the first command of a message, and the text around it. It finds only the commands of this package, and
// none that has lost its end because the message was shortened.
func Cut(message string) (before string, command Command, after string, found bool) {
	match := anyCommand().FindStringSubmatchIndex(message)
	if match == nil {
		return message, Command{}, "", false
	}
	for i, format := range formats {
		if start, end := match[2*i+2], match[2*i+3]; start >= 0 {
			command = Command{text: message[start:end], place: format.place}
		}
	}
	return message[:match[0]], command, message[match[1]:], true
}
