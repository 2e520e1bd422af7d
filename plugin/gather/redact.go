package gather

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// redacted replaces a value that can hold a password.
const redacted = "(left out)"

// freeForm are the fields in which admins pass any setting on to Ceph, a key management service or a probe.
var freeForm = []string{
	"cephConfig", "config", "connectionDetails", "settings", "parameters", "httpHeaders", "exportedAnnotations",
	"volumeAttributes", "options",
}

// knownAnnotations begin the keys of the annotations that a diagnosis needs. Any other annotation can hold anything,
// such as a copy of the whole object as it was last applied.
var knownAnnotations = []string{
	"rook-clusterset.io/", "ceph.rook.io/", "osd.rook.io/", "deployment.kubernetes.io/", "cert-manager.io/",
	"submariner.io/", "lighthouse.submariner.io/", "multicluster.kubernetes.io/", "metallb.io/", "metallb.universe.tf/",
}

var (
	userOfURL  = regexp.MustCompile(`(\w://)\S*@`)
	queryOfURL = regexp.MustCompile(`(\w://[^\s?]*)\?\S*`)
	// secretName matches an option or a variable whose value may be a password.
	secretName = regexp.MustCompile(`(?i)pass|secret|token|auth|key$|^-[upH]$`)
)

// redactArgument returns one argument of a command, which follows the previous one. A script can hold a password in
// any form, so only single words and options stay.
func redactArgument(previous, argument string) string {
	name, _, hasValue := strings.Cut(argument, "=")
	isValueOfSecret := strings.HasPrefix(previous, "-") && !strings.Contains(previous, "=") &&
		secretName.MatchString(previous)
	isScript := strings.ContainsFunc(argument, unicode.IsSpace) && !strings.HasPrefix(argument, "--")
	switch {
	case isValueOfSecret, isScript, strings.ContainsFunc(name, unicode.IsSpace):
		return redacted
	case hasValue && secretName.MatchString(name):
		return name + "=" + redacted
	}
	return argument
}

// redact returns decoded JSON without the values that can hold a password. field is the name under which the value
// stands, also if it is an entry of a list. The keys stay, so that a reader sees what has been set.
func redact(field string, value any) any {
	switch value := value.(type) {
	case map[string]any:
		for key := range value {
			isKnown := slices.ContainsFunc(knownAnnotations, func(p string) bool { return strings.HasPrefix(key, p) })
			isHidden := slices.Contains(freeForm, field) || field == "annotations" && !isKnown ||
				field == "env" && key == "value"
			if isHidden {
				value[key] = redacted
			} else {
				value[key] = redact(key, value[key])
			}
		}
	case []any:
		previous := ""
		for i := range value {
			if argument, isText := value[i].(string); isText && (field == "args" || field == "command") {
				value[i], previous = redactArgument(previous, argument), argument
			}
			value[i] = redact(field, value[i])
		}
	case string:
		return queryOfURL.ReplaceAllString(userOfURL.ReplaceAllString(value, "${1}"), "${1}")
	}
	return value
}
