// Package output formats what the plugin's commands show to their user: wrapped text, tables, warnings, commands to
// paste, help and exit codes. The decision about what to report belongs in the package of each command, and the text of
// suggested commands belongs in api/advice.
package output

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/term"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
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
	escaped := reason.Printable(string(text))
	if mark, size := utf8.DecodeRuneInString(escaped); colours[mark] != 0 && t.Colours {
		escaped = fmt.Sprintf("\x1b[%dm%c\x1b[0m%s", colours[mark], mark, escaped[size:])
	}
	if _, err := io.WriteString(t.Writer, escaped); err != nil {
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

// printText prints a text whose commands get lines of their own. It prints each command once for each connection, or
// with the writer's connection if there is none.
func printText(w io.Writer, label string, text advice.Text, connections []advice.Connection) {
	for {
		before, command, after, found := text.Cut()
		if !found {
			printWrapped(w, label, text.Words)
			return
		}
		// The punctuation after a command must not be pasted with it.
		text.Words = strings.TrimLeft(after.Words, ").,; ")
		if closed := strings.Count(strings.TrimSuffix(after.Words, text.Words), ")"); closed > 0 {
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
		if text.IsZero() {
			return
		}
		label = strings.Repeat(" ", max(utf8.RuneCountInString(label), 2))
	}
}

// printWrapped prints a label and a text, which is broken into lines that fit. The other lines begin below the text.
func printWrapped(w io.Writer, label, text string) {
	printIndented(w, label, text, max(utf8.RuneCountInString(label), 2))
}

func printIndented(w io.Writer, label, text string, indent int) {
	width, column := widthOf(w), utf8.RuneCountInString(label)
	var b strings.Builder
	b.WriteString(label)
	for word := range strings.FieldsSeq(reason.Foreign(OneLine(text))) {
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
type Finding struct {
	Kind, Name   string
	Text, Remedy advice.Text
}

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
		text, names := advice.Say("%s %s", f.Name, f.Text), others[f.Kind]
		if more := len(names) - maxNamed; more > 0 {
			names = append(names[:maxNamed], fmt.Sprintf("%d more", more))
		}
		if len(names) > 0 {
			text.Words = strings.TrimSuffix(text.Words, ".") + ". The same applies to " + strings.Join(names, ", ")
		}
		PrintAdvice(w, "", text)
		if !f.Remedy.IsZero() {
			PrintAdvice(w, "  ", f.Remedy)
		}
	}
}
