package volume

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
)

// plainClients returns a client for a context, and the way to the Ceph cluster in each of its namespaces. It sends no
// request, and needs nothing of rook-clusterset in the cluster. timeout limits each request to the API server.
func plainClients(contexts cluster.TwoContexts, name string, timeout time.Duration) (volume.Cluster, error) {
	config, err := contexts.Select(name, "").Config.ClientConfig()
	if err != nil {
		return volume.Cluster{}, contextError(contexts, name, err)
	}
	config.QPS = -1
	clients, err := kubernetes.NewForConfig(config)
	if err != nil {
		return volume.Cluster{}, fmt.Errorf("create the client for %s: %w", name, err)
	}
	// The discovery of kinds ignores the context of a request.
	limited := rest.CopyConfig(config)
	limited.Timeout = timeout
	objects, err := client.New(limited, client.Options{Scheme: kube.Scheme()})
	if err != nil {
		return volume.Cluster{}, fmt.Errorf("create the client for %s: %w", name, err)
	}
	stream := toolbox.NewStream(config, clients.CoreV1())
	callers := map[string]rbd.Caller{}
	var mu sync.Mutex
	return volume.Cluster{Client: objects, Exec: stream.Exec, RBD: func(namespace string) rbd.Caller {
		mu.Lock()
		defer mu.Unlock()
		if callers[namespace] == nil {
			callers[namespace] = toolbox.NewRBD(stream, clients.CoreV1(), namespace)
		}
		return callers[namespace]
	}}, nil
}

// contextError says why a context can't be used. If it doesn't exist, the error names those that do.
func contextError(contexts cluster.TwoContexts, name string, err error) error {
	raw, _ := contexts.Select("", "").Config.RawConfig()
	if len(raw.Contexts) == 0 || raw.Contexts[name] != nil {
		return fmt.Errorf("read the context %s: %w", name, err)
	}
	return fmt.Errorf("%w %s. Its contexts are %s", obstacle.ErrNoContext, name,
		volume.ListClaims(slices.Collect(maps.Keys(raw.Contexts)), false))
}

// open returns the cluster of a context, without sending a request. If the kubeconfig lacks the context, the cluster
// has an error and counts as down.
func (o *volumeOptions) open(name string) volume.Cluster {
	c, err := plainClients(o.TwoContexts, name, o.requestTimeout)
	c.Name, c.Err = name, err
	return c
}
