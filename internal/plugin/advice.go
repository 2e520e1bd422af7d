package plugin

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
)

// repeatedFlags are the connection flags that a printed command repeats. None of them is a secret: --client-key is the
// name of a file.
var repeatedFlags = []string{
	"kubeconfig", "context", "cluster", "user", "server", "tls-server-name", "certificate-authority",
	"insecure-skip-tls-verify", "client-certificate", "client-key", "as", "as-uid", "as-group",
}

// connectionFlags returns the flags with which the user has selected the cluster.
func connectionFlags(cmd *cobra.Command) advice.Connection {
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
				text = withoutPassword(text)
			}
			flags = append(flags, "--"+name+"="+text)
		}
	}
	if cmd.Name() == "connect" {
		// connect has two clusters.
		flags = append(flags, advice.UnknownContext)
	}
	return advice.Connection{Flags: flags}
}

var userOfURL = regexp.MustCompile(`^(\w+://)?[^/]*@`)

func withoutPassword(server string) string { return userOfURL.ReplaceAllString(server, "$1") }

// about returns a writer whose commands have the flags of the connection.
func about(w io.Writer, to advice.Connection) io.Writer {
	t, isTerminal := w.(terminal)
	if !isTerminal {
		t = newTerminal(w)
	}
	t.connection = to
	return t
}

func connectionOf(w io.Writer) advice.Connection {
	t, _ := w.(terminal)
	return t.connection
}

// printCommand prints a command on a line of its own, however long it is. No other function prints one for people.
func printCommand(w io.Writer, command advice.Command) {
	fmt.Fprintln(w, "    "+command.Line(connectionOf(w)))
}

// withConnection returns JSON in which each command has the connection flags.
func withConnection(encoded []byte, to advice.Connection) []byte {
	var result []byte
	for rest := string(encoded); rest != ""; {
		before, command, after, found := advice.Cut(rest)
		result = append(result, before...)
		if found {
			// A string always has a JSON form.
			quoted, _ := json.Marshal("`" + command.Line(to) + "`")
			result = append(result, strings.Trim(string(quoted), `"`)...)
		}
		rest = after
	}
	return result
}

// clusterError is an error whose commands are for one cluster.
type clusterError struct {
	error
	connection advice.Connection
}

func (e clusterError) Unwrap() error { return e.error }

// errorAbout returns the error with the connection, unless it is nil or has one already.
func errorAbout(err error, to advice.Connection) error {
	if _, hasOne := errors.AsType[clusterError](err); hasOne || err == nil {
		return err
	}
	return clusterError{error: err, connection: to}
}

func printError(w io.Writer, label string, err error) {
	if known, found := errors.AsType[clusterError](err); found {
		w = about(w, known.connection)
	}
	printText(w, label, err.Error())
}
