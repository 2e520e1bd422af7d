package output

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// Markdown builds a document in which every value stays text, whatever characters it has. Only the formats that are
// passed to its methods can contain markup.
type Markdown struct{ strings.Builder }

// markup matches what can begin emphasis, code, a link, HTML, an entity, a formula, a mention or the next cell, and
// what makes a renderer link a bare address. No value begins a line, so the marks of lists don't matter.
var markup = regexp.MustCompile("[\\\\`*_~\\[\\]<>&|#!$@]|://|(?i:www)\\.")

// escapeMarkdown uses entities for HTML, because some renderers don't accept a backslash before those characters.
func escapeMarkdown(text string) string {
	return markup.ReplaceAllStringFunc(reason.Foreign(text), func(found string) string {
		last := len(found) - 1
		if strings.ContainsAny(found, "<>&") {
			return fmt.Sprintf("&#%d;", found[0])
		}
		return found[:last] + `\` + found[last:]
	})
}

// Line adds a line. The format must not begin with a value.
func (m *Markdown) Line(format string, values ...any) {
	escaped := make([]any, len(values))
	for i, value := range values {
		escaped[i] = escapeMarkdown(fmt.Sprint(value))
	}
	fmt.Fprintf(m, format+"\n", escaped...)
}

// Block adds a heading or a paragraph, with the empty line that ends it.
func (m *Markdown) Block(format string, values ...any) { m.Line(format+"\n", values...) }

// Table adds a table.
func (m *Markdown) Table(columns []string, rows [][]string) {
	addRow := func(cells []string) {
		for _, cell := range cells {
			fmt.Fprintf(m, "| %s ", escapeMarkdown(cell))
		}
		m.Line("|")
	}
	addRow(columns)
	m.Line(strings.Repeat("|---", len(columns)) + "|")
	for _, row := range rows {
		addRow(row)
	}
	m.Line("")
}
