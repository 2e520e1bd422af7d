package advice

import (
	"fmt"
	"slices"
	"strings"
)

// Text is a message together with the commands that it recommends. Anything else in it is only words, whatever it
// looks like. In JSON, it is a string.
type Text struct {
	// Words is the whole message, which includes the commands in backquotes.
	Words    string
	Commands []Command
}

// Say formats a message. Its commands are those among the arguments, and those of the arguments that are a Text.
func Say(format string, args ...any) Text {
	text := Text{Words: fmt.Sprintf(format, args...)}
	for _, arg := range args {
		switch arg := arg.(type) {
		case Command:
			text.Commands = append(text.Commands, arg)
		case Text:
			text.Commands = append(text.Commands, arg.Commands...)
		}
	}
	return text
}

// Join returns the texts that aren't empty, separated by spaces.
func Join(texts ...Text) Text {
	var words []string
	var commands []Command
	for _, text := range texts {
		if !text.IsZero() {
			words, commands = append(words, text.Words), append(commands, text.Commands...)
		}
	}
	return Text{Words: strings.Join(words, " "), Commands: commands}
}

func (t Text) String() string { return t.Words }

// IsZero reports whether the text is empty.
func (t Text) IsZero() bool { return t.Words == "" }

// Fill returns the text with a value in place of a placeholder, in the words and in the commands.
func (t Text) Fill(placeholder, value string) Text {
	t.Words, t.Commands = strings.ReplaceAll(t.Words, placeholder, value), slices.Clone(t.Commands)
	for i := range t.Commands {
		if c := &t.Commands[i]; strings.Contains(c.text, placeholder) {
			c.text = strings.ReplaceAll(c.text, placeholder, value)
			c.isPlain = c.isPlain && plainValue.MatchString(value)
		}
	}
	return t
}

// Cut splits the text around its first command that is safe to paste.
func (t Text) Cut() (before string, first Command, after Text, found bool) {
	before = t.Words
	for _, command := range t.Commands {
		head, tail, isInText := strings.Cut(t.Words, command.String())
		if isInText && command.IsSafeToPaste() && len(head) < len(before) {
			before, first, after, found = head, command, Text{Words: tail, Commands: t.Commands}, true
		}
	}
	return before, first, after, found
}

// MarshalText implements encoding.TextMarshaler.
func (t Text) MarshalText() ([]byte, error) { return []byte(t.Words), nil }

// UnmarshalText implements encoding.TextUnmarshaler. What was read from outside has no commands.
func (t *Text) UnmarshalText(words []byte) error {
	*t = Text{Words: string(words)}
	return nil
}
