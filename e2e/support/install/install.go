// Package install returns the shipped objects with other values of the chart. It edits the text of install.yaml, so
// that the demo and the short tests don't have to compile Helm. Its test compares the result with Helm's.
package install

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/manifests"
)

// Settings are values of the chart, and have their names in JSON. The zero value is the default installation.
type Settings struct {
	// Namespaces are those of Rook. The default is rook-ceph.
	Namespaces []string `json:"namespaces,omitempty"`
	Range      Range    `json:"range,omitzero"`
	Fallback   Fallback `json:"fallback,omitzero"`
}

// Range configures the range provider. Without CIDRs, the provider is off.
type Range struct {
	CIDRs []string `json:"cidrs,omitempty"`
	// Mode is "delegated", or empty for the routed mode.
	Mode string `json:"mode,omitempty"`
	// Class, Annotations and ExternalTrafficPolicy ("Local" or empty) are only for the delegated mode.
	Class                 string            `json:"class,omitempty"`
	Annotations           map[string]string `json:"annotations,omitempty"`
	ExternalTrafficPolicy string            `json:"externalTrafficPolicy,omitempty"`
	PodCIDRs              []string          `json:"podCIDRs,omitempty"`
}

// Fallback configures fallback Services. Without CIDRs, they serve Globalnet's default pool, unless Range has CIDRs.
type Fallback struct {
	// Enabled is true by default.
	Enabled *bool    `json:"enabled,omitempty"`
	CIDRs   []string `json:"cidrs,omitempty"`
}

// fallbackRanges returns the ranges that fallback Services may serve, or nil if they are off.
func (s Settings) fallbackRanges() []string {
	switch {
	case s.Fallback.Enabled != nil && !*s.Fallback.Enabled:
		return nil
	case len(s.Fallback.CIDRs) > 0, len(s.Range.CIDRs) > 0:
		return s.Fallback.CIDRs
	}
	return []string{"242.0.0.0/8"}
}

// RookNamespaces returns Namespaces, or their default.
func (s Settings) RookNamespaces() []string {
	if len(s.Namespaces) == 0 {
		return []string{"rook-ceph"}
	}
	return s.Namespaces
}

// Flags returns the flags that the manager has in the Deployment of Manifest.
func (s Settings) Flags() []string {
	flags := []string{"--rook-namespaces=" + strings.Join(s.RookNamespaces(), ",")}
	add := func(name, value string) {
		if value != "" {
			flags = append(flags, "--"+name+"="+value)
		}
	}
	balancer := s.Range
	add("range-cidr", strings.Join(balancer.CIDRs, ","))
	add("range-mode", balancer.Mode)
	add("load-balancer-class", balancer.Class)
	for _, key := range slices.Sorted(maps.Keys(balancer.Annotations)) {
		add("load-balancer-annotation", key+"="+balancer.Annotations[key])
	}
	add("load-balancer-traffic-policy", balancer.ExternalTrafficPolicy)
	add("pod-cidr", strings.Join(balancer.PodCIDRs, ","))
	add("fallback-cidr", strings.Join(s.fallbackRanges(), ","))
	return flags
}

// Manifest returns the objects of install.yaml with the settings, as a YAML stream. The manager gets the flags of
// Flags, and then args.
func (s Settings) Manifest(args ...string) ([]byte, error) {
	if len(args) == 0 && toJSON(s) == "{}" {
		return manifests.Install, nil
	}
	manifest := string(manifests.Install)
	for _, e := range s.edits(args) {
		pattern := regexp.MustCompile(e.pattern)
		if !pattern.MatchString(manifest) {
			return nil, fmt.Errorf("install.yaml no longer matches %q: update e2e/support/install", e.pattern)
		}
		manifest = pattern.ReplaceAllLiteralString(manifest, e.text)
	}
	return []byte(withBindings(manifest, s.RookNamespaces())), nil
}

// edit replaces each match of a regular expression with a literal text.
type edit struct{ pattern, text string }

func (s Settings) edits(args []string) []edit {
	variable := func(name, expression string) edit {
		return edit{"name: " + name + `\n +expression: .*`, fmt.Sprintf("{name: %s, expression: %q}", name, expression)}
	}
	isDelegated := s.Range.Mode == "delegated"
	edits := []edit{
		{`args:\n +- manager(\n +- "?--.*)+`, "args: " + toJSON(slices.Concat([]string{"manager"}, s.Flags(), args))},
		{`values: \["rook-ceph"]`, "values: " + toJSON(s.RookNamespaces())},
		variable("isDelegated", strconv.FormatBool(isDelegated)),
		variable("inAllowedRanges", addressIn(s.Range.CIDRs)),
		variable("inFallbackRanges", addressIn(s.fallbackRanges())),
	}
	isRouted := len(s.Range.CIDRs) > 0 && !isDelegated
	if !isRouted && len(s.fallbackRanges()) == 0 {
		edits = append(edits, edit{`\n +- apiGroups: \[""]\n +resources: \[services/status]\n +verbs: \[patch]`, ""})
	}
	return edits
}

// addressIn returns the CEL expression that is true if all addresses of a Service are in the ranges.
func addressIn(ranges []string) string {
	if len(ranges) == 0 {
		return "false"
	}
	return fmt.Sprintf("variables.addresses.all(a, isIP(a) && '%s'.split(',').exists(r, cidr(r).containsIP(a)))",
		strings.Join(ranges, ","))
}

// withBindings replaces the RoleBinding in rook-ceph with one for each of the namespaces.
func withBindings(manifest string, namespaces []string) string {
	const ofBinding = "\n  namespace: \"rook-ceph\"\n"
	var documents []string
	for document := range strings.SplitSeq(manifest, "\n---\n") {
		if !strings.Contains(document, ofBinding) {
			documents = append(documents, document)
			continue
		}
		for _, name := range namespaces {
			documents = append(documents, strings.Replace(document, ofBinding, "\n  namespace: "+toJSON(name)+"\n", 1))
		}
	}
	return strings.Join(documents, "\n---\n")
}

func toJSON(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return string(text)
}
