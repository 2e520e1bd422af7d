package kube

import (
	"sync"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
)

// Scheme returns the Go types of built-in kinds. All others are read as unstructured objects, in any version.
var Scheme = sync.OnceValue(func() *runtime.Scheme {
	utilruntime.Must(apiextensionsv1.AddToScheme(clientgoscheme.Scheme))
	return clientgoscheme.Scheme
})
