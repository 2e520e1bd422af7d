package node_test

import (
	"context"
	"net/netip"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/exporter/status"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/network/probe"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

// monAtGlobalIP is a server with the banner of a mon, and the Services of Rook and Globalnet.
const monAtGlobalIP = `
apiVersion: multicluster.x-k8s.io/v1beta1
kind: ServiceExport
metadata: {name: rook-ceph-mon-a, namespace: rook-ceph, labels: {rook-clusterset.io/managed: "true"}}
---
apiVersion: v1
kind: Service
metadata: {name: rook-ceph-mon-a, namespace: rook-ceph, labels: {app: rook-ceph-mon}}
spec:
  selector: {app: rook-ceph-mon, ceph_daemon_id: a, mon: a, mon_cluster: rook-ceph, rook_cluster: rook-ceph}
  ports: [{name: msgr1, port: 6789, targetPort: 6789}]
---
apiVersion: v1
kind: Service
metadata: {name: submariner-a, namespace: rook-ceph, labels: {submariner.io/exportedServiceRef: rook-ceph-mon-a}}
spec:
  selector: {app: rook-ceph-mon, ceph_daemon_id: a}
  ports: [{name: msgr1, port: 6789, targetPort: 6789}]
  externalIPs: [242.0.0.10]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: rook-ceph-mon-a
  namespace: rook-ceph
  labels: {app: rook-ceph-mon, ceph_daemon_type: mon, ceph_daemon_id: a}
  ownerReferences: [{apiVersion: ceph.rook.io/v1, kind: CephCluster, name: my-cluster, uid: UID, controller: true}]
spec:
  selector: {matchLabels: {ceph_daemon_id: a}}
  template:
    metadata: {labels: {app: rook-ceph-mon, ceph_daemon_type: mon, ceph_daemon_id: a, mon: a, mon_cluster: rook-ceph,
      rook_cluster: rook-ceph}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
      - name: mon
        image: localhost/ceph:e2e
        command:
        - python3
        - -c
        - |
          import socketserver
          address = (bytes(8) + bytes([0, 2, 26, 133, 242, 0, 0, 10])).ljust(136, bytes(1))
          class Greet(socketserver.StreamRequestHandler):
              def handle(self): self.wfile.write(b"ceph v027" + 2 * address)
          socketserver.ThreadingTCPServer(("", 6789), Greet).serve_forever()
        args: [--public-addr=242.0.0.10]
        readinessProbe: {tcpSocket: {port: 6789}, periodSeconds: 1}
        securityContext: {privileged: true}
`

// kubeProxyPod is the pod of kube-proxy that most clusters have. The node runs it as a process.
const kubeProxyPod = `
apiVersion: v1
kind: Pod
metadata: {name: kube-proxy, namespace: kube-system, labels: {k8s-app: kube-proxy}}
spec:
  schedulerName: none
  containers: [{name: kube-proxy, image: kube-proxy,
    command: [kube-proxy, --feature-gates=AllowServiceExternalIPs=false]}]
`

// TestKubeProxyWithoutExternalIPsIsReported turns off the feature gate by which Globalnet's addresses work.
func TestKubeProxyWithoutExternalIPsIsReported(t *testing.T) {
	assets := programs(t)
	n, err := start(t.Context(), assets, dirOf("clusterset-gate"))
	if n != nil {
		t.Cleanup(func() {
			require.NoError(t, n.Stop())
			require.NoError(t, n.Stop(), "Stop twice")
		})
	}
	require.NoError(t, err)
	checkServer(t, n)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	require.NoError(t, mcsstandin.Install(n.Config, mcsstandin.V1Beta1))
	require.NoError(t, rookstandin.InstallKinds(n.Config))
	kind, err := os.ReadFile("../../../manifests/chart/files/rook-clusterset.io_cephclusteraddresses.yaml")
	require.NoError(t, err)
	namespace := "apiVersion: v1\nkind: Namespace\nmetadata: {name: rook-ceph, labels: {rook-clusterset.io/enabled: " +
		"\"true\"}}\n---\n"
	_, err = n.Kubectl(ctx, append([]byte(namespace), kind...), "apply", "-f", "-")
	require.NoError(t, err)
	require.NoError(t, n.WaitForCRDs(ctx))
	cluster := rookstandin.NewCephCluster("rook-ceph", "my-cluster")
	require.NoError(t, n.Client.Create(ctx, cluster))
	_, err = n.Kubectl(ctx, []byte(strings.Replace(monAtGlobalIP, "UID", string(cluster.GetUID()), 1)), "apply", "-f",
		"-")
	require.NoError(t, err)
	_, err = n.Kubectl(ctx, nil, "-n", "rook-ceph", "wait", "--for=condition=Available",
		"--timeout="+process.HangTimeout.String(), "deployment/rook-ceph-mon-a")
	require.NoError(t, err)

	api, err := client.New(n.Config, client.Options{})
	require.NoError(t, err)
	mgr, err := ctrl.NewManager(n.Config, ctrl.Options{Metrics: metricsserver.Options{BindAddress: "0"}})
	require.NoError(t, err)
	require.NoError(t, view.Index(ctx, mgr.GetFieldIndexer()))
	options := fixture.ViewOptions(view.Readers{Cached: mgr.GetClient(), Live: api},
		kube.Discovered{Mapper: api.RESTMapper()})
	v, records := view.New(options), options.Store
	reach := status.NewReach(v, records, func(
		ctx context.Context, mon netip.AddrPort, timeout time.Duration,
	) (advertised netip.Addr, err error) {
		err = n.InNetNS(func() error {
			advertised, err = probe.Advertised(ctx, mon, timeout)
			return err
		})
		return advertised, err
	}, "", logr.Discard())
	require.NoError(t, status.NewWriter(v, records).Setup(mgr, reach))
	go func() { _ = mgr.Start(ctx) }()
	<-mgr.Elected()
	records.Lead(ctx)
	ip := netip.MustParseAddr("242.0.0.10")
	err = records.SetRecord(ctx, rook.Daemon{Type: rook.Mon, ID: "a", Namespace: "rook-ceph"},
		inventory.Record{GlobalIP: ip, Advertised: ip})
	require.NoError(t, err)
	go func() { _ = reach.Start(ctx) }()

	reported := func() reason.Code {
		object := kube.Object(v1alpha1.AddressesKind)
		if api.Get(ctx, client.ObjectKeyFromObject(cluster), object) != nil {
			return ""
		}
		if unreachable := store.Decode(object).Status.UnreachableMons; unreachable != nil {
			return unreachable.Reason
		}
		return reason.OK
	}
	isReachable := func() bool {
		mon := rook.Daemon{Type: rook.Mon, ID: "a", Namespace: "rook-ceph", Cluster: cluster.GetName()}
		failures, wasTried := reach.Attempts("rook-ceph")[mon]
		return wasTried && failures.Count == 0 && reported() == reason.OK
	}
	require.Eventually(t, isReachable, process.HangTimeout, time.Second)
	stopped := time.Now()
	require.NoError(t, n.RestartKubeProxy("--feature-gates=AllowServiceExternalIPs=false"))
	// Without Rook, no health of Ceph shows a quorum.
	isEndangered := func() bool { return reported() == reason.QuorumEndangered }
	require.Eventually(t, isEndangered, process.HangTimeout, time.Second)
	t.Logf("reported after %s", time.Since(stopped).Round(time.Second))
	_, err = n.Kubectl(ctx, []byte(kubeProxyPod), "apply", "-f", "-")
	require.NoError(t, err)
	clients := resolver.Clients{Cached: api, Live: api, Installed: kube.Discovered{Mapper: api.RESTMapper()}}
	member := kube.Named(mcsstandin.ClusterKind, metav1.NamespaceDefault, "east")
	member.Object["spec"] = map[string]any{
		"cluster_id": "east", "global_cidr": []any{netip.PrefixFrom(ip, 16).String()},
	}
	require.NoError(t, api.Create(ctx, member))
	finding, err := mcs.New(clients, mcs.Options{SubmarinerNamespace: metav1.NamespaceDefault}).CheckNetwork(ctx,
		resolver.CheckInput{Client: api, Namespace: "rook-ceph"})
	require.NoError(t, err)
	require.Contains(t, finding.Found, "kube-proxy ignores external IPs")
	require.NoError(t, n.RestartKubeProxy())
	require.Eventually(t, isReachable, process.HangTimeout, time.Second)
}
