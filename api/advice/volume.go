package advice

import "strings"

// Volume returns a volume command with these arguments, the first of which is its name. It quotes them, because the
// name of a context or a label selector can contain any character.
func Volume(args ...string) Command {
	words := []string{"kubectl", "rook-clusterset", "volume"}
	for _, arg := range args {
		words = append(words, quote(arg))
	}
	return Command{text: strings.Join(words, " "), place: inBoth, isPlain: true}
}

// DeleteNamespace returns the command that deletes namespaces in the cluster of a context.
func DeleteNamespace(context string, namespaces ...string) Command {
	words, isPlain := []string{"kubectl", quote("--context=" + context), "delete", "namespace"}, true
	for _, namespace := range namespaces {
		words, isPlain = append(words, quote(namespace)), isPlain && plainValue.MatchString(namespace)
	}
	return Command{text: strings.Join(words, " "), place: inBoth, isPlain: isPlain}
}

// Replace returns the command with another value in place of one of its arguments, or of the end of one. Neither value
// may need quotes.
func (c Command) Replace(old, value string) Command {
	c.text = strings.Replace(c.text, old, value, 1)
	return c
}
