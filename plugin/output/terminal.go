// Package output formats what the plugin's commands show to their user: wrapped text, tables, warnings, commands to
// paste, help and exit codes. The decision about what to report belongs in the package of each command, and the text of
// suggested commands belongs in api/advice.
package output

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/term"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
)

// MaxWidth is the number of columns of a file or a pipe, and the maximum on a terminal.
const MaxWidth = 100

// Terminal escapes control characters, so that text from a cluster cannot change what the terminal shows or does.
type Terminal struct {
	io.Writer
	Width   int
	Colours bool
	// Connection has the flags for the commands that are printed.
	Connection advice.Connection

	warnings *warningLog
}

// NewTerminal returns a Terminal that writes to w. If w is a real terminal, it uses its width, and colours.
func NewTerminal(w io.Writer) Terminal {
	t := Terminal{Writer: w, Width: MaxWidth}
	if file, ok := w.(*os.File); ok && term.IsTerminal(int(file.Fd())) {
		t.Colours = true
		if width, _, err := term.GetSize(int(file.Fd())); err == nil && width > 0 {
			t.Width = min(width, MaxWidth)
		}
	}
	return t
}

// NewTerminals returns the standard output and the standard error for one run of a command. A warning that one of them
// has shown isn't printed again on either.
func NewTerminals(stdout, stderr io.Writer) (out, errOut Terminal) {
	out, errOut = NewTerminal(stdout), NewTerminal(stderr)
	out.warnings = &warningLog{}
	errOut.warnings = out.warnings
	return out, errOut
}

var colours = map[rune]int{'✓': 32, '!': 33, '✗': 31}

// Write implements io.Writer. The escapes are those of JSON, so JSON stays valid.
func (t Terminal) Write(text []byte) (int, error) {
	var escaped bytes.Buffer
	for i, r := range string(text) {
		colour, isMark := colours[r]
		switch {
		case unicode.IsControl(r) && r != '\n' && r != '\t':
			fmt.Fprintf(&escaped, `\u%04x`, r)
		case isMark && t.Colours && i == 0:
			fmt.Fprintf(&escaped, "\x1b[%dm%c\x1b[0m", colour, r)
		default:
			escaped.WriteRune(r)
		}
	}
	if _, err := t.Writer.Write(escaped.Bytes()); err != nil {
		return 0, err
	}
	return len(text), nil
}

func widthOf(w io.Writer) int {
	if t, ok := w.(Terminal); ok {
		return t.Width
	}
	return MaxWidth
}

// PrintText prints a label and a message. Nothing in the message is treated as a command.
func PrintText(w io.Writer, label, text string) { printWrapped(w, label, text) }

// PrintDiagnosis is like PrintText for a message of the manager's diagnoses or checks, which have their commands as
// text. Each command gets a line of its own.
func PrintDiagnosis(w io.Writer, label, text string) {
	printText(w, label, text, advice.CutAll(text), nil)
}

// cutAtFirst splits a text around the first of the commands that it contains. It ignores unsafe commands.
func cutAtFirst(
	text string, commands []advice.Command,
) (before string, first advice.Command, after string, found bool) {
	before = text
	for _, command := range commands {
		head, tail, isInText := strings.Cut(text, command.String())
		if isInText && command.IsSafeToPaste() && len(head) < len(before) {
			before, first, after, found = head, command, tail, true
		}
	}
	return before, first, after, found
}

// printText prints a text in which the given commands get lines of their own. It prints each command once for each
// connection, or with the writer's connection if there is none.
func printText(w io.Writer, label, text string, commands []advice.Command, connections []advice.Connection) {
	for {
		before, command, after, found := cutAtFirst(text, commands)
		if !found {
			printWrapped(w, label, text)
			return
		}
		// The punctuation after a command must not be pasted with it.
		text = strings.TrimLeft(after, ").,; ")
		if closed := strings.Count(strings.TrimSuffix(after, text), ")"); closed > 0 {
			before = strings.TrimRight(before, ": ") + strings.Repeat(")", closed) + ":"
		}
		if strings.TrimSpace(label+before) != "" {
			printWrapped(w, label, before)
		}
		if len(connections) == 0 {
			PrintCommand(w, command)
		}
		for _, to := range connections {
			PrintCommand(About(w, to), command)
		}
		if text == "" {
			return
		}
		label = strings.Repeat(" ", max(utf8.RuneCountInString(label), 2))
	}
}

// printWrapped prints a label and a text, which is broken into lines that fit. The other lines begin below the text.
func printWrapped(w io.Writer, label, text string) {
	width, column := widthOf(w), utf8.RuneCountInString(label)
	indent := max(column, 2)
	var b strings.Builder
	b.WriteString(label)
	for word := range strings.FieldsSeq(text) {
		length := utf8.RuneCountInString(word)
		switch {
		case b.Len() == len(label):
		case column+1+length > width:
			b.WriteString("\n" + strings.Repeat(" ", indent))
			column = indent
		default:
			b.WriteByte(' ')
			column++
		}
		b.WriteString(word)
		column += length
	}
	fmt.Fprintln(w, b.String())
}

// OneLine returns the text without line breaks and tabs: text from a cluster must not look like another line or column.
func OneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// Finding is a text about an object. Findings of the same kind are printed once. Remedy can be empty.
type Finding struct{ Kind, Name, Text, Remedy string }

// maxNamed limits the number of objects with the same finding that are named, because a thousand OSDs can have it.
const maxNamed = 5

// PrintFindings prints one finding of each kind, and the names of the other objects that have it.
func PrintFindings(w io.Writer, findings []Finding) {
	others := map[string][]string{}
	var first []Finding
	for _, f := range findings {
		if slices.ContainsFunc(first, func(known Finding) bool { return known.Kind == f.Kind }) {
			others[f.Kind] = append(others[f.Kind], strings.TrimSuffix(f.Name, ":"))
		} else {
			first = append(first, f)
		}
	}
	for _, f := range first {
		text, names := f.Name+" "+f.Text, others[f.Kind]
		if more := len(names) - maxNamed; more > 0 {
			names = append(names[:maxNamed], fmt.Sprintf("%d more", more))
		}
		if len(names) > 0 {
			text = strings.TrimSuffix(text, ".") + ". The same applies to " + strings.Join(names, ", ")
		}
		PrintDiagnosis(w, "", text)
		if f.Remedy != "" {
			PrintDiagnosis(w, "  ", f.Remedy)
		}
	}
}
