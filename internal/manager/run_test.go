package manager_test

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/install"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/manager"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/manifests"
)

const (
	cephNamespace = "rook-ceph"
	runTimeout    = 3 * time.Minute
	pollInterval  = 100 * time.Millisecond
)

// The subtests share one manager, because the metrics and the names of controllers are global in a process.
func TestAnotherProviderBringsUpANewCluster(t *testing.T) {
	if testing.Short() {
		t.Skip("needs a real API server")
	}
	plane := startPlane(t)
	ctx, cancel := context.WithTimeout(t.Context(), runTimeout)
	defer cancel()
	provider := &ipam{leases: map[types.NamespacedName]netip.Addr{}}
	runManager(ctx, t, plane, provider.register, "--max-held=40")
	installed := &world.World{Plane: plane, Settings: install.Settings{Namespaces: []string{cephNamespace}}}
	cluster, err := installed.NewCluster(ctx, cephNamespace, true)
	require.NoError(t, err)
	require.NoError(t, measure.BringUp(ctx, cluster, rookstandin.Options{}))

	api, err := client.New(plane.Config, client.Options{Scheme: kube.Scheme()})
	require.NoError(t, err)
	globalIP := func(t *testing.T, name string) netip.Addr {
		t.Helper()
		address := provider.addressOf(cephNamespace, name)
		require.True(t, ipamRange.Contains(address), name)
		return address
	}

	t.Run("the CRDs of MCS and Submariner are not installed", func(t *testing.T) {
		crds := &apiextensionsv1.CustomResourceDefinitionList{}
		require.NoError(t, api.List(ctx, crds))
		for _, crd := range crds.Items {
			require.NotRegexp(t, `multicluster|submariner|about\.k8s\.io`, crd.Name)
		}
	})
	t.Run("the mons advertise the addresses of the provider, and Rook lists them there", func(t *testing.T) {
		list := &corev1.ConfigMap{}
		require.NoError(t, api.Get(ctx, client.ObjectKey{Namespace: cephNamespace, Name: rook.MonEndpointsName}, list))
		for _, id := range []string{"a", "b", "c"} {
			want := globalIP(t, "rook-ceph-mon-"+id)
			advertised, _ := cluster.Ceph.Advertised(id)
			require.Equal(t, want, advertised, "mon %s", id)
			require.Equal(t, want, monlist.Listed(list)[id], "mon %s in the mon list", id)
		}
	})
	t.Run("the OSDs advertise the addresses of the provider", func(t *testing.T) {
		allAreUp := func() (bool, error) { return len(cluster.Ceph.OSDMap()) == 3, nil }
		require.NoError(t, measure.Until(ctx, pollInterval, allAreUp))
		for id, advertised := range cluster.Ceph.OSDMap() {
			require.Equal(t, globalIP(t, "rook-ceph-osd-"+id), advertised, "OSD %s", id)
		}
	})
	t.Run("the status reports complete addresses and a finished migration", func(t *testing.T) {
		var status v1alpha1.CephClusterAddressesStatus
		err := measure.Until(ctx, pollInterval, func() (bool, error) {
			object := kube.Named(v1alpha1.AddressesKind, cephNamespace, "my-cluster")
			if err := api.Get(ctx, client.ObjectKeyFromObject(object), object); err != nil {
				return false, client.IgnoreNotFound(err)
			}
			status = store.Decode(object).Status
			isMigrated := status.Migration != nil && status.Migration.Reason == reason.MigrationDone
			return isMigrated && status.AddressesComplete, nil
		})
		require.NoError(t, err, "the last status is %+v", status)
		require.Equal(t, "ipam", status.Provider)
	})
	t.Run("the leader publishes its settings", func(t *testing.T) {
		var settings v1alpha1.ManagerSettings
		var readErr error
		err := measure.Until(ctx, pollInterval, func() (bool, error) {
			settings, readErr = manager.PublishedSettings(ctx, api, controlplane.Namespace)
			return readErr == nil, nil
		})
		require.NoError(t, err, "the last error is: %v", readErr)
		want := manager.DefaultSettings()
		want.MaxHeld = 40
		want.RookNamespaces = []string{cephNamespace}
		want.ConnectToDaemons = false
		require.Equal(t, want, settings)
	})
}

// startPlane starts a control plane with the CRDs of Rook and the shipped manifests.
func startPlane(t *testing.T) *controlplane.Plane {
	t.Helper()
	plane, err := controlplane.Start(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, plane.Stop()) })
	require.NoError(t, rookstandin.InstallKinds(plane.Config))
	require.NoError(t, plane.Apply(t.Context(), manifests.Install))
	return plane
}

// runManager runs a replica in this process with the rights of the shipped ServiceAccount, and waits until it is ready.
func runManager(
	ctx context.Context, t *testing.T, plane *controlplane.Plane, register manager.RegisterFunc, args ...string,
) {
	t.Helper()
	kubeconfig, err := plane.ServiceAccountKubeconfig(ctx, controlplane.Namespace, v1alpha1.Name)
	require.NoError(t, err)
	certDir := t.TempDir()
	certificate := client.ObjectKey{Namespace: controlplane.Namespace, Name: "rook-clusterset-serving-cert"}
	require.NoError(t, plane.MountSecret(ctx, certificate, certDir))
	webhookPort, err := controlplane.FreePort(ctx)
	require.NoError(t, err)
	healthPort, err := controlplane.FreePort(ctx)
	require.NoError(t, err)

	var options manager.Options
	flags := pflag.NewFlagSet("manager", pflag.ContinueOnError)
	options.AddFlags(flags)
	options.Providers = slices.Insert(options.Providers, 0, register)
	require.NoError(t, flags.Parse(append([]string{
		"--namespace=" + controlplane.Namespace,
		"--cert-dir=" + certDir,
		fmt.Sprintf("--webhook-port=%d", webhookPort),
		fmt.Sprintf("--health-probe-bind-address=127.0.0.1:%d", healthPort),
		"--metrics-bind-address=0",
		"--connect-to-daemons=false",
		"--log-format=text",
	}, args...)))

	// The logger of controller-runtime is global and outlives the test, so it cannot write to the test.
	log, err := os.Create(filepath.Join(t.TempDir(), "manager.log"))
	require.NoError(t, err)
	restConfig := func() (*rest.Config, error) {
		config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
		if err != nil {
			return nil, err
		}
		config.QPS = -1
		return config, nil
	}
	running, stopped := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() {
		defer stopped()
		ended <- manager.Run(ctx, restConfig, "test", options, log)
	}()
	t.Cleanup(func() {
		assert.NoError(t, <-ended)
		if t.Failed() {
			text, _ := os.ReadFile(log.Name())
			t.Logf("the log of the manager:\n%s", text)
		}
		require.NoError(t, log.Close())
	})

	readyz := fmt.Sprintf("http://127.0.0.1:%d/readyz", healthPort)
	require.NoError(t, measure.Until(running, pollInterval, func() (bool, error) { return isOK(running, readyz), nil }))
	webhook := client.ObjectKey{Namespace: controlplane.Namespace, Name: "rook-clusterset-webhook"}
	plane.Route(webhook, fmt.Sprintf("127.0.0.1:%d", webhookPort))
}

// isOK returns whether a GET of the URL succeeds.
func isOK(ctx context.Context, url string) bool {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, http.NoBody)
	if err != nil {
		return false
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK
}
