// Command controllers runs the controllers of Kubernetes that the tests need. kube-controller-manager compiles several
// hundred packages more.
package main

import (
	"context"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/metadata/metadatainformer"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"
	"k8s.io/client-go/scale"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/controller-manager/pkg/informerfactory"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/controller/deployment"
	"k8s.io/kubernetes/pkg/controller/disruption"
	"k8s.io/kubernetes/pkg/controller/endpointslice"
	"k8s.io/kubernetes/pkg/controller/garbagecollector"
	"k8s.io/kubernetes/pkg/controller/namespace"
	"k8s.io/kubernetes/pkg/controller/replicaset"
	"k8s.io/kubernetes/pkg/controller/serviceaccount"

	"github.com/rook-clusterset/rook-clusterset/e2e/assets/programs/command"
)

func main() { command.Run(startKubernetes) }

const (
	workers = 2
	// resync is the interval at which the garbage collector discovers new kinds and the namespace controller lists
	// again.
	resync = 5 * time.Second
	// endpointsPerSlice is the default of kube-controller-manager.
	endpointsPerSlice = 100
)

// startKubernetes starts the controllers that turn Deployments into pods, fill EndpointSlices, count the pods of
// PodDisruptionBudgets, create the default ServiceAccount of a namespace, and delete what an owner or a namespace
// leaves behind.
func startKubernetes(ctx context.Context, group *errgroup.Group, kubeconfig string) error {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return fmt.Errorf("load the client configuration: %w", err)
	}
	config.QPS, config.Burst = 500, 1000
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return fmt.Errorf("create the client: %w", err)
	}
	objects, err := metadata.NewForConfig(config)
	if err != nil {
		return fmt.Errorf("create the metadata client: %w", err)
	}
	shared := informers.NewSharedInformerFactory(client, 0)
	apps, core := shared.Apps().V1(), shared.Core().V1()
	deployments, err := deployment.NewDeploymentController(ctx, apps.Deployments(), apps.ReplicaSets(), core.Pods(),
		client)
	if err != nil {
		return fmt.Errorf("create the Deployment controller: %w", err)
	}
	accounts, err := serviceaccount.NewServiceAccountsController(klog.FromContext(ctx), core.ServiceAccounts(),
		core.Namespaces(), client,
		serviceaccount.DefaultServiceAccountsControllerOptions())
	if err != nil {
		return fmt.Errorf("create the ServiceAccount controller: %w", err)
	}
	replicaSets := replicaset.NewReplicaSetController(ctx, apps.ReplicaSets(), core.Pods(), client,
		replicaset.BurstReplicas)
	slices := endpointslice.NewController(ctx, core.Pods(), core.Services(), core.Nodes(),
		shared.Discovery().V1().EndpointSlices(),
		endpointsPerSlice, client, 0)
	namespaces := namespace.NewNamespaceController(ctx, client, objects,
		client.Discovery().ServerPreferredNamespacedResources,
		core.Namespaces(), resync, corev1.FinalizerKubernetes)

	started := make(chan struct{})
	all := informerfactory.NewInformerFactory(shared, metadatainformer.NewSharedInformerFactory(objects, 0))
	mapper := restmapper.NewDeferredDiscoveryRESTMapper(memory.NewMemCacheClient(client.Discovery()))
	garbage, err := garbagecollector.NewGarbageCollector(ctx, client, objects, mapper,
		garbagecollector.DefaultIgnoredResources(), all, started)
	if err != nil {
		return fmt.Errorf("create the garbage collector: %w", err)
	}
	scales, err := scale.NewForConfig(rest.CopyConfig(config), mapper, dynamic.LegacyAPIPathResolverFunc,
		scale.NewDiscoveryScaleKindResolver(client.Discovery()))
	if err != nil {
		return fmt.Errorf("create the scale client: %w", err)
	}
	budgets := disruption.NewDisruptionController(ctx, core.Pods(), shared.Policy().V1().PodDisruptionBudgets(),
		core.ReplicationControllers(), apps.ReplicaSets(), apps.Deployments(), apps.StatefulSets(), client, mapper,
		scales, client.Discovery())
	all.Start(ctx.Done())
	close(started)

	for _, run := range []func(){
		// More workers overtake their own cache and write outdated status.
		func() { deployments.Run(ctx, 1) },
		func() { replicaSets.Run(ctx, 1) },
		func() { accounts.Run(ctx, 1) },
		func() { budgets.Run(ctx, 1) },
		func() { slices.Run(ctx, workers) },
		func() { namespaces.Run(ctx, workers) },
		func() { garbage.Run(ctx, workers, resync) },
		func() { garbage.Sync(ctx, client.Discovery(), resync) },
	} {
		group.Go(func() error {
			run()
			return nil
		})
	}
	return nil
}
