// Package patch applies JSON patches with the library of the API server.
package patch

import (
	"encoding/json"

	jsonpatch "github.com/evanphx/json-patch/v5"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
)

// MustApply changes the object. It panics if the API server would reject the operations.
func MustApply[T, O any](object *T, operations []O) {
	if len(operations) == 0 {
		return
	}
	decoded := must(jsonpatch.DecodePatch(must(json.Marshal(operations))))
	var patched T
	utilruntime.Must(json.Unmarshal(must(decoded.Apply(must(json.Marshal(object)))), &patched))
	*object = patched
}

func must[T any](value T, err error) T {
	utilruntime.Must(err)
	return value
}
