// Package audit compares the requests that rook-clusterset sends to an API server with its RBAC rules.
package audit

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
)

// Right is one verb on one resource. An empty Name or Namespace in a right stands for all of them.
type Right struct {
	Verb, Group string
	// Resource includes the subresource, as in deployments/scale.
	Resource        string
	Name, Namespace string
}

func (r Right) String() string {
	text := r.Verb + " " + r.Resource
	if r.Group != "" {
		text += "." + r.Group
	}
	if r.Name != "" {
		text += " " + r.Name
	}
	if r.Namespace != "" {
		text += " in namespace " + r.Namespace
	}
	return text
}

// allows returns whether the right is sufficient for a request that needs the other one.
func (r Right) allows(needed Right) bool {
	return r.Verb == needed.Verb && r.Group == needed.Group && r.Resource == needed.Resource &&
		(r.Name == "" || r.Name == needed.Name) && (r.Namespace == "" || r.Namespace == needed.Namespace)
}

// Compare returns the needed rights that the given ones do not include, one for each verb and resource, and the given
// ones that are not needed.
func Compare(given, needed []Right) (missing, unused []Right) {
	used := make([]bool, len(given))
	for _, n := range needed {
		allowed := slices.ContainsFunc(missing, func(m Right) bool {
			return Right{Verb: m.Verb, Group: m.Group, Resource: m.Resource}.allows(n)
		})
		for i, g := range given {
			if g.allows(n) {
				allowed, used[i] = true, true
			}
		}
		if !allowed {
			missing = append(missing, n)
		}
	}
	for i, g := range given {
		if !used[i] {
			unused = append(unused, g)
		}
	}
	return missing, unused
}

var rolesOfManager = []string{"rook-clusterset", "rook-clusterset-writer"}

// Rights returns the rights of the roles of the manager in a manifest.
func Rights(manifest []byte) ([]Right, error) {
	var rights []Right
	for decoder := utilyaml.NewYAMLOrJSONDecoder(bytes.NewReader(manifest), 4096); ; {
		// A Role has the same fields as a ClusterRole.
		var role rbacv1.ClusterRole
		if err := decoder.Decode(&role); errors.Is(err, io.EOF) {
			return rights, nil
		} else if err != nil {
			return nil, fmt.Errorf("decode the manifest: %w", err)
		}
		if strings.HasSuffix(role.Kind, "Role") && slices.Contains(rolesOfManager, role.Name) {
			for _, rule := range role.Rules {
				rights = append(rights, split(rule, role.Namespace)...)
			}
		}
	}
}

// split returns each right that the rule contains.
func split(rule rbacv1.PolicyRule, namespace string) []Right {
	names := rule.ResourceNames
	if len(names) == 0 {
		names = []string{""}
	}
	var rights []Right
	for _, group := range rule.APIGroups {
		for _, resource := range rule.Resources {
			for _, name := range names {
				for _, verb := range rule.Verbs {
					rights = append(rights,
						Right{Verb: verb, Group: group, Resource: resource, Name: name, Namespace: namespace})
				}
			}
		}
	}
	return rights
}
