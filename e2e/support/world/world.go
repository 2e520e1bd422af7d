// Package world starts the whole system: a real control plane, the shipped manifests, replicas of rook-clusterset, and
// simulations of Rook and of an MCS implementation.
package world

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/install"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/recorder"
	"github.com/rook-clusterset/rook-clusterset/manifests"
)

// World is a cluster with rook-clusterset installed.
type World struct {
	Plane    *controlplane.Plane
	MCS      *mcsstandin.Standin
	Replicas []*controlplane.Replica
	// Settings are those of the installed objects and of all replicas.
	Settings install.Settings
	// Manifests replace the shipped manifests and the Settings, as long as they are set.
	Manifests [][]byte
	// Network leads to the mons. It is nil without Options.Network.
	Network *ceph.Network

	end context.CancelFunc
}

// Options select what StartWith installs.
type Options struct {
	// MCS configures the simulated MCS implementation. With nil, the cluster has no CRDs of MCS and Submariner, and
	// World.MCS is nil.
	MCS *mcsstandin.Options
	// Settings are the values of the chart that differ from its defaults.
	Settings install.Settings
	// Manifests are installed in place of the shipped ones, for example those of an earlier release.
	Manifests [][]byte
	// Args are more arguments of the first replicas.
	Args []string
	// Network lets the replicas connect to the mons and move them. Mons then run only while their pods run. The process
	// must have a network namespace of its own, see process.InNetworkNamespace.
	Network bool
	// WithoutCertManager gives the webhook a certificate that is never renewed.
	WithoutCertManager bool
}

// Start starts everything except Rook, with the default installation. The replicas get the arguments. The caller must
// call Stop.
func Start(ctx context.Context, mcs mcsstandin.Options, args ...string) (*World, error) {
	return StartWith(ctx, Options{MCS: &mcs, Args: args})
}

// StartWith starts everything except Rook. The caller must call Stop.
func StartWith(ctx context.Context, options Options) (*World, error) {
	start := controlplane.Start
	if options.WithoutCertManager {
		start = controlplane.StartWithoutCertManager
	}
	plane, err := start(ctx)
	if err != nil {
		return nil, err
	}
	ctx, end := context.WithCancel(ctx)
	w := &World{Plane: plane, Settings: options.Settings, Manifests: options.Manifests, end: end}
	if err := w.start(ctx, options); err != nil {
		return nil, errors.Join(err, w.Stop())
	}
	return w, nil
}

func (w *World) start(ctx context.Context, options Options) error {
	if options.MCS != nil {
		if err := mcsstandin.Install(w.Plane.Config, options.MCS.Release.MCSVersions()); err != nil {
			return err
		}
	}
	if err := w.install(ctx, options.MCS); err != nil {
		return err
	}
	if options.WithoutCertManager {
		if err := w.Plane.IssueCertificate(ctx); err != nil {
			return err
		}
	}
	if options.Network {
		var err error
		if w.Network, err = ceph.Listen(ctx, w.Plane.Client); err != nil {
			return err
		}
	}
	for i := range 2 {
		if err := w.AddReplica(ctx, fmt.Sprintf("replica-%d", i), options.Args...); err != nil {
			return err
		}
	}
	if options.Network {
		return w.AwaitMovePolicy(ctx)
	}
	return nil
}

// Install installs the CRDs of Rook, starts the simulated MCS implementation, and applies the shipped manifests. The
// CRDs of the MCS API must be installed before.
func (w *World) Install(ctx context.Context, mcs mcsstandin.Options) error {
	return w.install(ctx, &mcs)
}

func (w *World) install(ctx context.Context, mcs *mcsstandin.Options) error {
	if err := rookstandin.InstallKinds(w.Plane.Config); err != nil {
		return err
	}
	if mcs != nil {
		options := *mcs
		options.Config = w.Plane.Config
		var err error
		if w.MCS, err = mcsstandin.Start(ctx, options); err != nil {
			return err
		}
	}
	return w.ApplyManifests(ctx)
}

// ApplyManifests applies the shipped manifests with the settings of the world. Running replicas keep their flags.
func (w *World) ApplyManifests(ctx context.Context) error {
	if w.Manifests != nil {
		return w.Plane.Apply(ctx, bytes.Join(w.Manifests, []byte("\n---\n")))
	}
	manifest, err := w.Settings.Manifest()
	if err != nil {
		return err
	}
	if err := w.Plane.Apply(ctx, manifest); err != nil {
		return err
	}
	// API servers before 1.36 do not have the kind.
	if err := w.Plane.Apply(ctx, manifests.KeepAddresses); !meta.IsNoMatchError(err) {
		return err
	}
	return nil
}

// Bind applies the RoleBinding of a namespace that was created after the installation. It does nothing for one that
// the installation doesn't name.
func (w *World) Bind(ctx context.Context, namespace string) error {
	if w.Manifests != nil {
		return w.ApplyManifests(ctx)
	}
	if !slices.Contains(w.Settings.RookNamespaces(), namespace) {
		return nil
	}
	manifest, err := w.Settings.Manifest()
	if err != nil {
		return err
	}
	for document := range strings.SplitSeq(string(manifest), "\n---\n") {
		if strings.Contains(document, "\n  namespace: \""+namespace+"\"\n") {
			return w.Plane.Apply(ctx, []byte(document))
		}
	}
	return fmt.Errorf("the manifest has no RoleBinding in namespace %s", namespace)
}

// AddReplica starts a replica with the settings of the world, and adds it to the Service. The replica uses the
// simulated DNS of the clusterset, if there is one.
func (w *World) AddReplica(ctx context.Context, name string, args ...string) error {
	flags, err := w.installedFlags(ctx)
	if err != nil {
		return err
	}
	if w.MCS != nil {
		flags = append(flags, "--dns-server="+w.MCS.DNSAddr())
	}
	if w.Network != nil {
		flags = append(flags, "--connect-to-daemons=true")
	}
	replica, err := w.Plane.StartReplica(ctx, name, append(flags, args...)...)
	if err != nil {
		return err
	}
	w.Replicas = append(w.Replicas, replica)
	w.Plane.Serve(w.Replicas...)
	return nil
}

// installedFlags returns the flags that the manager has in its Deployment.
func (w *World) installedFlags(ctx context.Context) ([]string, error) {
	if w.Manifests == nil {
		return w.Settings.Flags(), nil
	}
	manager := &appsv1.Deployment{}
	key := client.ObjectKey{Namespace: controlplane.Namespace, Name: "rook-clusterset"}
	if err := w.Plane.Client.Get(ctx, key, manager); err != nil {
		return nil, fmt.Errorf("read the flags of the manager: %w", err)
	}
	// The first argument is the command.
	return manager.Spec.Template.Spec.Containers[0].Args[1:], nil
}

// Stop stops everything. The API server stops last, because it waits for open watches.
func (w *World) Stop() error {
	w.end()
	return w.Plane.Stop()
}

// Cluster is a namespace for a CephCluster, with its Rook operator and its Ceph daemons.
type Cluster struct {
	World     *World
	Namespace string
	Recorder  *recorder.Recorder
	Operator  *rookstandin.Operator
	Ceph      *ceph.Cluster
}

// NewCluster creates the namespace with everything except the operator.
func (w *World) NewCluster(ctx context.Context, namespace string, enabled bool) (*Cluster, error) {
	api := w.Plane.Client
	ns := &corev1.Namespace{}
	ns.Name = namespace
	if enabled {
		ns.Labels = map[string]string{"rook-clusterset.io/enabled": "true"}
	}
	if err := api.Create(ctx, ns); err != nil {
		return nil, fmt.Errorf("create Namespace %s: %w", namespace, err)
	}
	if err := w.Bind(ctx, namespace); err != nil {
		return nil, err
	}
	if err := rookstandin.Install(ctx, w.Plane.Config, namespace); err != nil {
		return nil, err
	}
	c := &Cluster{World: w, Namespace: namespace}
	var err error
	if c.Recorder, err = recorder.Start(ctx, api, namespace); err != nil {
		return nil, err
	}
	if c.Ceph, err = w.startCeph(ctx, namespace); err != nil {
		return nil, fmt.Errorf("start Ceph and the kubelet in %s: %w", namespace, err)
	}
	return c, nil
}

func (w *World) startCeph(ctx context.Context, namespace string) (*ceph.Cluster, error) {
	if w.Network == nil {
		if err := ceph.RunKubelet(ctx, w.Plane.Client, namespace, rookstandin.DefaultNodes); err != nil {
			return nil, err
		}
		return ceph.Start(ctx, w.Plane.Client, namespace)
	}
	cluster, err := ceph.StartInPods(ctx, w.Plane.Client, namespace, rookstandin.DefaultNodes)
	if err != nil {
		return nil, err
	}
	w.Network.Add(cluster)
	return cluster, nil
}

// CreateCephCluster creates the CephCluster.
func (c *Cluster) CreateCephCluster(ctx context.Context, edits ...func(spec map[string]any)) error {
	if err := c.World.Plane.Client.Create(ctx,
		rookstandin.NewCephCluster(c.Namespace, "my-cluster", edits...)); err != nil {
		return fmt.Errorf("create CephCluster %s/my-cluster: %w", c.Namespace, err)
	}
	return nil
}

// StartOperator starts Rook's operator.
func (c *Cluster) StartOperator(ctx context.Context, options rookstandin.Options) (err error) {
	options.Config = c.World.Plane.Config
	options.Namespace, options.OperatorNamespace = c.Namespace, c.Namespace
	options.Ceph = c.Ceph
	c.Operator, err = rookstandin.Start(ctx, options)
	return err
}

// Object returns an unstructured object without content.
func Object(apiVersion, kind, namespace, name string) *unstructured.Unstructured {
	u := &unstructured.Unstructured{}
	u.SetAPIVersion(apiVersion)
	u.SetKind(kind)
	u.SetNamespace(namespace)
	u.SetName(name)
	return u
}
