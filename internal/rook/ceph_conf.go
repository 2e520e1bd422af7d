package rook

import (
	"strings"
)

// parseCephConf returns the options in the text of a ceph.conf, in the order of their lines. It follows the grammar in
// Ceph's src/common/ConfUtils.cc, but skips a line that Ceph would reject.
//
// Options before the first section count as global, because Rook and its toolbox append the text to a file of their
// own.
func parseCephConf(text string) []option {
	var found []option
	section := "global"
	for _, line := range confLines(text) {
		if heading, isHeading := strings.CutPrefix(line, "["); isHeading {
			section, _, _ = strings.Cut(heading, "]")
			section = strings.TrimSpace(section)
		} else if name, value, hasValue := strings.Cut(line, "="); hasValue {
			name = strings.Join(strings.Fields(name), " ")
			found = append(found, option{section: section, name: name, value: strings.TrimSpace(value)})
		}
	}
	return found
}

var lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// confLines returns the lines of a ceph.conf without their comments and surrounding blanks. A backslash joins a line to
// the next one, or makes a comment character ordinary text. Inside a comment, it has no effect.
func confLines(text string) []string {
	var lines []string
	var line strings.Builder
	var isComment, isEscaped bool
	endLine := func() {
		if content := strings.TrimSpace(line.String()); content != "" {
			lines = append(lines, content)
		}
		line.Reset()
		isComment = false
	}
	for _, r := range lineEnds.Replace(strings.TrimPrefix(text, "\uFEFF")) {
		switch {
		case isEscaped:
			if isEscaped = false; r != '\n' {
				line.WriteRune(r)
			}
		case r == '\n':
			endLine()
		case isComment, r == '#', r == ';':
			isComment = true
		case r == '\\':
			isEscaped = true
		default:
			line.WriteRune(r)
		}
	}
	endLine()
	return lines
}

var confEscapes = strings.NewReplacer(`\`, `\\`, "#", `\#`, ";", `\;`)

// formatCephConf is the inverse of parseCephConf, for options whose values are strings.
func formatCephConf(options []option) string {
	var text strings.Builder
	for _, o := range options {
		value, _ := o.value.(string)
		text.WriteString(confEscapes.Replace("[" + o.section + "]\n" + o.name + " = " + value + "\n"))
	}
	return text.String()
}
