// Package shapes creates the objects of Rook 1.17 to 1.20 from YAML templates. Differences between releases and
// settings are in the templates.
//
// e2e/support/rookstandin compares them with recordings of real operators.
package shapes

import (
	"embed"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"text/template"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/lru"
	"sigs.k8s.io/yaml"
)

//go:embed daemons.yaml objects.yaml install.yaml kinds.yaml kubelet.yaml
var files embed.FS

var templates = template.Must(template.New("").Funcs(template.FuncMap{
	"list":   func(items ...any) []any { return items },
	"quote":  quote,
	"json":   quote,
	"dashed": func(name string) string { return strings.ReplaceAll(name, ".", "-") },
	"base64": func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) },
}).ParseFS(files, "*.yaml"))

func quote(v any) (string, error) {
	text, err := json.Marshal(v)
	return string(text), err
}

// Values are template values besides the cluster.
type Values map[string]any

// Object is a type of object that can be created from a shape.
type Object[T any] interface {
	*T
	DeepCopyInto(into *T)
}

// Make returns an object of the shape. c can be nil for objects without a cluster. An invalid template panics.
func Make[T any, P Object[T]](c *Cluster, shape string, v Values) P {
	return makeAndFinish(c, shape, v, "", func(P) {})
}

// MakeBare returns a Deployment without the fields that only a kubelet needs, which makes simulations faster.
func MakeBare(c *Cluster, shape string, v Values) *appsv1.Deployment {
	return makeAndFinish(c, shape, v, "bare ", func(d *appsv1.Deployment) {
		pod := &d.Spec.Template.Spec
		pod.Volumes, pod.Affinity, pod.Tolerations, pod.SecurityContext = nil, nil, nil, nil
		for _, containers := range [][]corev1.Container{pod.InitContainers, pod.Containers} {
			for i, c := range containers {
				containers[i] = corev1.Container{
					Name: c.Name, Image: c.Image, Command: c.Command, Args: c.Args, EnvFrom: c.EnvFrom, Env: c.Env,
				}
			}
		}
	})
}

// makeAndFinish creates an object and calls finish. finished identifies that function in the cache.
func makeAndFinish[T any, P Object[T]](c *Cluster, shape string, v Values, finished string, finish func(P)) P {
	o := P(new(T))
	Cached(keyOf(c, shape, v, finished), func() P {
		object := P(new(T))
		if err := yaml.UnmarshalStrict([]byte(write(c, shape, v)), object); err != nil {
			panic(fmt.Sprintf("make a %s: %v", shape, err))
		}
		finish(object)
		return object
	}).DeepCopyInto(o)
	return o
}

// Text returns the shape as text.
func Text(c *Cluster, shape string, v Values) string {
	return Cached(keyOf(c, shape, v, "text"), func() string { return write(c, shape, v) })
}

type key struct{ cluster, shape, values, finished string }

func keyOf(c *Cluster, shape string, v Values, finished string) key {
	if c == nil {
		c = &Cluster{}
	}
	return key{c.key, shape, string(must(json.Marshal(v))), finished}
}

// must panics on an error, which can only be a bug in this package.
func must[T any](object T, err error) T {
	if err != nil {
		panic(err)
	}
	return object
}

func write(c *Cluster, shape string, v Values) string {
	all := Values{"c": c}
	maps.Copy(all, v)
	var text strings.Builder
	if err := templates.ExecuteTemplate(&text, shape, all); err != nil {
		panic(fmt.Sprintf("write a %s: %v", shape, err))
	}
	return text.String()
}

// memory caches the created objects, because Rook creates the same objects in every reconcile.
var memory = lru.New(32768)

// Cached returns the result for a comparable key, which callers must not change.
func Cached[T any](key any, compute func() T) T {
	stored, _ := memory.Get(key)
	result, ok := stored.(T)
	if !ok {
		// At worst, two goroutines compute the same result.
		result = compute()
		memory.Add(key, result)
	}
	return result
}
