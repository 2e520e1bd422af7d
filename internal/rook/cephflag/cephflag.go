// Package cephflag reads and edits flags in the argument list of a Ceph daemon, following Ceph's parsing rules. It
// doesn't know what any flag means, and package advertise decides which flags to set.
package cephflag

import (
	"cmp"
	"slices"
	"strings"
)

// Setting is a flag with its value.
type Setting struct {
	Name, Value string
	// Keep makes Value a default, which is only used if the flag doesn't have a value yet.
	Keep bool
}

// Set returns a copy of the arguments in which the flag appears exactly once. It takes the position of the flag's first
// occurrence, or goes after the other flags if there is none. Set returns false if the arguments are malformed because
// an existing occurrence has no value.
func Set(args []string, s Setting) ([]string, bool) {
	start, end := flagRegion(args)
	out := slices.Clone(args[:start])
	position := -1
	kept := ""
	for i := start; i < end; i++ {
		if !isFlag(args[i], s.Name) {
			out = append(out, args[i])
			continue
		}
		value, width, ok := valueAt(args[:end], i)
		if !ok {
			return nil, false
		}
		if position < 0 {
			position = len(out)
		}
		if s.Keep {
			kept = value
		}
		i += width - 1
	}
	if position < 0 {
		position = len(out)
	}
	out = slices.Insert(out, position, s.Name+"="+cmp.Or(kept, s.Value))
	return append(out, args[end:]...), true
}

// Without returns a copy of the arguments without the flag. If s.Value isn't empty, it only removes the occurrences
// that have that value.
func Without(args []string, s Setting) []string {
	start, end := flagRegion(args)
	out := slices.Clone(args[:start])
	for i := start; i < end; i++ {
		value, width, complete := valueAt(args[:end], i)
		hasValue := s.Value == "" || s.Value == value
		if complete && hasValue && isFlag(args[i], s.Name) {
			i += width - 1
			continue
		}
		out = append(out, args[i])
	}
	return append(out, args[end:]...)
}

// Value returns the value of a flag. Like Ceph, it uses the last one if there are several.
func Value(args []string, name string) (found string, ok bool) {
	start, end := flagRegion(args)
	for i := start; i < end; i++ {
		if v, _, complete := valueAt(args[:end], i); complete && isFlag(args[i], name) {
			found, ok = v, true
		}
	}
	return found, ok
}

// flagRegion returns the range of the arguments that Ceph parses as flags. Legacy OSDs on LVM have arguments for Rook's
// own binary first (`ceph osd start -- `), and Ceph parses no flags after another `--`.
func flagRegion(args []string) (start, end int) {
	if len(args) > 3 && slices.Equal(args[:4], []string{"ceph", "osd", "start", "--"}) {
		start = 4
	}
	if i := slices.Index(args[start:], "--"); i >= 0 {
		return start, start + i
	}
	return start, len(args)
}

// isFlag returns whether the argument is the flag, with or without a value. Ceph treats - and _ within the name as
// equal.
func isFlag(arg, name string) bool {
	flag, _, _ := strings.Cut(arg, "=")
	return strings.HasPrefix(flag, "--") && strings.ReplaceAll(flag, "_", "-") == name
}

// valueAt returns the value of the flag at args[i], and how many arguments the flag and its value occupy. It returns
// false if the flag is the last argument or is directly followed by another flag.
func valueAt(args []string, i int) (value string, width int, ok bool) {
	if _, inline, ok := strings.Cut(args[i], "="); ok {
		return inline, 1, true
	}
	if i+1 == len(args) || strings.HasPrefix(args[i+1], "-") {
		return "", 1, false
	}
	return args[i+1], 2, true
}
