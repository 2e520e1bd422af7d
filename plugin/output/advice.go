package output

import (
	"errors"
	"fmt"
	"io"
	"regexp"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
)

// repeatedFlags are the connection flags that a printed command repeats. None of them is a secret: --client-key is the
// name of a file.
var repeatedFlags = []string{
	"kubeconfig", "context", "cluster", "user", "server", "tls-server-name", "certificate-authority",
	"insecure-skip-tls-verify", "client-certificate", "client-key", "as", "as-uid", "as-group",
}

// ConnectionFlags returns the flags with which the user has selected the cluster.
func ConnectionFlags(cmd *cobra.Command) advice.Connection {
	var flags []string
	for _, name := range repeatedFlags {
		if !cmd.Flags().Changed(name) {
			continue
		}
		value := cmd.Flags().Lookup(name).Value
		values := []string{value.String()}
		if list, isList := value.(interface{ GetSlice() []string }); isList {
			values = list.GetSlice()
		}
		for _, text := range values {
			if name == "server" {
				text = WithoutPassword(text)
			}
			flags = append(flags, "--"+name+"="+text)
		}
	}
	if cmd.Name() == "connect" || cmd.Name() == "probe" {
		// These commands have two clusters.
		flags = append(flags, advice.UnknownContext)
	}
	return advice.Connection{Flags: flags}
}

var userOfURL = regexp.MustCompile(`^(\w+://)?[^/]*@`)

// WithoutPassword returns the URL of a server without the user and the password that it may contain.
func WithoutPassword(server string) string { return userOfURL.ReplaceAllString(server, "$1") }

// About returns a writer whose commands have the flags of the connection.
func About(w io.Writer, to advice.Connection) io.Writer {
	t, isTerminal := w.(Terminal)
	if !isTerminal {
		t = NewTerminal(w)
	}
	t.Connection = to
	return t
}

func connectionOf(w io.Writer) advice.Connection {
	t, _ := w.(Terminal)
	return t.Connection
}

// PrintCommand prints a command on a line of its own, however long it is. No other function prints one for people.
// If a GitOps tool would undo the command, it prints what to commit.
func PrintCommand(w io.Writer, command advice.Command) {
	if change, isOwned := ownedChangeOf(command, connectionOf(w)); isOwned {
		change.print(w)
		return
	}
	printLine(w, command)
}

func printLine(w io.Writer, command advice.Command) {
	fmt.Fprintln(w, "    "+command.Line(connectionOf(w)))
}

// withConnection returns the words of a text for a program, in which each command has the connection flags.
func withConnection(text advice.Text, to advice.Connection) string {
	before, command, after, found := text.Cut()
	if !found {
		return before
	}
	line := "`" + command.Line(to) + "`"
	if change, isOwned := ownedChangeOf(command, to); isOwned {
		line = change.oneLine(to)
	}
	return before + line + withConnection(after, to)
}

// clusterError is an error whose commands are for one cluster.
type clusterError struct {
	error
	connection advice.Connection
}

func (e clusterError) Unwrap() error { return e.error }

// ErrorAbout returns the error with the connection, unless it is nil or has one already.
func ErrorAbout(err error, to advice.Connection) error {
	if _, hasOne := errors.AsType[clusterError](err); hasOne || err == nil {
		return err
	}
	return clusterError{error: err, connection: to}
}

// PrintError prints a label and an error. Each command that the error carries gets a line of its own. If the error
// comes from ErrorAbout, its commands select that cluster.
func PrintError(w io.Writer, label string, err error) {
	if known, found := errors.AsType[clusterError](err); found {
		w = About(w, known.connection)
	}
	printText(w, label, advice.Text{Words: err.Error(), Commands: advice.CommandsOf(err)}, nil)
}

// PrintAdvice is like PrintText, but gives each of the text's commands a line of its own.
func PrintAdvice(w io.Writer, label string, text advice.Text) { printText(w, label, text, nil) }
