// Package install returns the shipped objects with other namespaces, the range provider or fallback Services.
// It needs no Helm, because it uses kustomize. Its test compares the result with Helm's.
package install

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/resmap"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/kustomize/kyaml/yaml"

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

// Fallback configures fallback Services. Without CIDRs, there are none.
type Fallback struct {
	CIDRs []string `json:"cidrs,omitempty"`
}

// HasRanges returns whether the installation can have LoadBalancer Services, which needs Kubernetes 1.31.
func (s Settings) HasRanges() bool { return len(s.Range.CIDRs) > 0 || len(s.Fallback.CIDRs) > 0 }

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
	add("fallback-cidr", strings.Join(s.Fallback.CIDRs, ","))
	return flags
}

// Manifest returns the objects of install.yaml with the settings, as a YAML stream. The manager gets the flags of
// Flags, and then args.
func (s Settings) Manifest(args ...string) ([]byte, error) {
	if len(args) == 0 && len(s.Namespaces) == 0 && !s.HasRanges() {
		return manifests.Install, nil
	}
	args = append(s.Flags(), args...)
	var components []string
	var generators []fields
	for _, component := range []struct {
		name  string
		cidrs []string
	}{{"load-balancer", s.Range.CIDRs}, {"fallback", s.Fallback.CIDRs}} {
		if len(component.cidrs) > 0 {
			components = append(components, component.name)
			generators = append(generators, fields{
				"name":     "rook-clusterset-" + component.name,
				"literals": []string{"cidrs=" + strings.Join(component.cidrs, ",")},
			})
		}
	}
	setArgs := fields{
		"op": "replace", "path": "/spec/template/spec/containers/0/args", "value": append([]string{"manager"}, args...),
	}
	objects, err := build(fields{
		"resources": []string{"install.yaml"}, "components": components, "configMapGenerator": generators,
		"patches": []fields{{"target": fields{"kind": "Deployment"}, "patch": toJSON([]fields{setArgs})}},
	})
	if err != nil {
		return nil, err
	}
	if s.Range.Mode == "delegated" {
		if err := delegate(objects); err != nil {
			return nil, fmt.Errorf("set the delegated mode: %w", err)
		}
	}
	manifest, err := objects.AsYaml()
	if err != nil {
		return nil, fmt.Errorf("encode the manifest: %w", err)
	}
	return withNamespaces(manifest, s.RookNamespaces()), nil
}

// withNamespaces returns kustomize's output with the namespaces in place of rook-ceph.
func withNamespaces(manifest []byte, namespaces []string) []byte {
	var documents []string
	for document := range strings.SplitSeq(string(manifest), "\n---\n") {
		const ofBinding = "\n  namespace: rook-ceph\n"
		if !strings.Contains(document, ofBinding) {
			documents = append(documents, inSelector.ReplaceAllLiteralString(document, "values: "+toJSON(namespaces)))
			continue
		}
		for _, name := range namespaces {
			documents = append(documents, strings.Replace(document, ofBinding, "\n  namespace: "+name+"\n", 1))
		}
	}
	return []byte(strings.Join(documents, "\n---\n"))
}

var inSelector = regexp.MustCompile(`(?m)values:\n +- rook-ceph$`)

type fields = map[string]any

func build(kustomization fields) (resmap.ResMap, error) {
	files := filesys.MakeFsInMemory()
	for name, content := range map[string][]byte{
		"/kustomization.yaml":               []byte(toJSON(kustomization)),
		"/install.yaml":                     manifests.Install,
		"/load-balancer/kustomization.yaml": manifests.LoadBalancer,
		"/fallback/kustomization.yaml":      manifests.Fallback,
	} {
		if err := files.WriteFile(name, content); err != nil {
			return nil, fmt.Errorf("write %s in memory: %w", name, err)
		}
	}
	building.Lock()
	defer building.Unlock()
	objects, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(files, "/")
	if err != nil {
		return nil, fmt.Errorf("build the kustomize components: %w", err)
	}
	return objects, nil
}

// building serializes builds, because kustomize keeps its schema in global variables.
var building sync.Mutex

// delegate turns the objects of the routed mode into those of the delegated mode, which has no component.
func delegate(objects resmap.ResMap) error {
	for _, object := range objects.Resources() {
		switch object.GetKind() + "/" + object.GetName() {
		case "ValidatingAdmissionPolicy/rook-clusterset-services":
			if err := object.PipeE(yaml.Lookup("spec", "variables", "[name=isDelegated]"),
				yaml.SetField("expression", yaml.NewStringRNode("true"))); err != nil {
				return err
			}
		case "ClusterRole/rook-clusterset-writer":
			// The first rule for the status is that of the routed mode. A second one is for fallback Services.
			rules := object.Field("rules").Value.YNode()
			first := slices.IndexFunc(rules.Content, func(rule *yaml.Node) bool {
				return strings.Contains(yaml.NewRNode(rule).MustString(), "services/status")
			})
			rules.Content = slices.Delete(rules.Content, first, first+1)
		}
	}
	return nil
}

func toJSON(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return string(text)
}
