package gather

import (
	"regexp"
	"slices"
	"strings"
)

// redacted replaces a value that can hold a password.
const redacted = "(left out)"

// freeForm are the fields in which admins pass any setting on to Ceph, a key management service or a probe.
var freeForm = []string{
	"cephConfig", "config", "connectionDetails", "settings", "parameters", "httpHeaders", "exportedAnnotations",
}

// knownAnnotations begin the keys of the annotations that a diagnosis needs. Any other annotation can hold anything,
// such as a copy of the whole object as it was last applied.
var knownAnnotations = []string{
	"rook-clusterset.io/", "ceph.rook.io/", "osd.rook.io/", "deployment.kubernetes.io/", "cert-manager.io/",
	"submariner.io/", "lighthouse.submariner.io/", "multicluster.kubernetes.io/", "metallb.io/", "metallb.universe.tf/",
}

const secretOption = `(?i)(-[\w-]*(?:password|passwd|secret|token|key))`

var (
	userOfURL        = regexp.MustCompile(`(\w://)[^/\s]*@`)
	optionWithSecret = regexp.MustCompile(secretOption + `(=| +)("[^"]*"|'[^']*'|[^\s-]\S*)`)
	optionOfSecret   = regexp.MustCompile("^-?" + secretOption + "$")
)

// redact returns decoded JSON without the values that can hold a password. field is the name under which the value
// stands, also if it is an entry of a list. The keys stay, so that a reader sees what has been set.
func redact(field string, value any) any {
	isCommand := field == "args" || field == "command"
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
		for i := range slices.Backward(value) {
			previous, _ := value[max(0, i-1)].(string)
			if isCommand && i > 0 && optionOfSecret.MatchString(previous) {
				value[i] = redacted
			} else {
				value[i] = redact(field, value[i])
			}
		}
	case string:
		if isCommand {
			value = optionWithSecret.ReplaceAllString(value, "${1}${2}"+redacted)
		}
		return userOfURL.ReplaceAllString(value, "${1}")
	}
	return value
}
