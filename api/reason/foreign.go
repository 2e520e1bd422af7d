package reason

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf16"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
)

// Foreign prepares a text that may contain other people's words for one of our messages. It replaces backquotes,
// because we use them to mark commands that are safe to paste, and keeps the text on one line.
func Foreign(text string) string { return Printable(inOneSentence.Replace(text)) }

// Shown returns a message for an event or a condition, in which only its own commands are marked as such.
func Shown(text advice.Text) string {
	before, command, after, found := text.Cut()
	if !found {
		return Foreign(before)
	}
	return Foreign(before) + command.String() + Shown(after)
}

var inOneSentence = strings.NewReplacer("`", "'", "\r\n", " ", "\n", " ", "\t", " ")

// Printable escapes the characters with which a text could control a terminal, hide a part of itself or change its
// direction. It keeps line feeds and tabs. The escapes are those of JSON, so JSON stays valid.
func Printable(text string) string {
	var escaped strings.Builder
	for _, r := range text {
		if unicode.IsGraphic(r) || r == '\n' || r == '\t' {
			escaped.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&escaped, `\u%04x`, unit)
		}
	}
	return escaped.String()
}
