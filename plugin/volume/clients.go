package volume

import (
	"fmt"
	"sync"
	"time"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
)

// plainClients returns a client for a context, and the way to the Ceph cluster in each of its namespaces. It sends no
// request, and needs nothing of rook-clusterset in the cluster. timeout limits each request to the API server.
func plainClients(
	contexts cluster.TwoContexts, name string, timeout time.Duration,
) (client.Client, func(string) rbd.Caller, error) {
	config, err := contexts.Select(name, "").Config.ClientConfig()
	if err != nil {
		return nil, nil, fmt.Errorf("read the context %s: %w", name, err)
	}
	config.QPS = -1
	clients, err := kubernetes.NewForConfig(config)
	if err != nil {
		return nil, nil, fmt.Errorf("create the client for %s: %w", name, err)
	}
	// The discovery of kinds ignores the context of a request.
	limited := rest.CopyConfig(config)
	limited.Timeout = timeout
	objects, err := client.New(limited, client.Options{Scheme: kube.Scheme()})
	if err != nil {
		return nil, nil, fmt.Errorf("create the client for %s: %w", name, err)
	}
	stream := toolbox.NewStream(config, clients.CoreV1())
	callers := map[string]rbd.Caller{}
	var mu sync.Mutex
	return objects, func(namespace string) rbd.Caller {
		mu.Lock()
		defer mu.Unlock()
		if callers[namespace] == nil {
			callers[namespace] = toolbox.NewRBD(stream, clients.CoreV1(), namespace)
		}
		return callers[namespace]
	}, nil
}

// open returns the cluster of a context, without sending a request. If the kubeconfig lacks the context, the cluster
// has an error and counts as down.
func (o *volumeOptions) open(name string) (c volume.Cluster) {
	c.Name = name
	c.Client, c.RBD, c.Err = plainClients(o.TwoContexts, name, o.requestTimeout)
	return c
}
