package move

import (
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestRooksServiceIsPublishedEarlyOnlyForAMoveToIt(t *testing.T) {
	clusterIP, globalIP := netip.MustParseAddr("10.96.0.1"), netip.MustParseAddr("242.0.0.1")
	var mon inventory.Daemon
	mon.Daemon = rook.Daemon{Type: rook.Mon, ID: "a", Namespace: "rook-ceph"}
	mon.ClusterIPs = []netip.Addr{clusterIP}
	for name, tc := range map[string]struct {
		to          netip.Addr
		pausedSince time.Time
		want        bool
	}{
		"to the ClusterIP":   {to: clusterIP, pausedSince: time.Now(), want: true},
		"to the global IP":   {to: globalIP, pausedSince: time.Now()},
		"Rook is not paused": {to: clusterIP},
	} {
		t.Run(name, func(t *testing.T) {
			service := &corev1.Service{Namespace: "rook-ceph", Name: "rook-ceph-mon-a"}
			w := method.Writer{Client: fake.NewClientBuilder().WithObjects(service).Build()}
			var in method.Input
			in.Namespace, in.Cluster = "rook-ceph", &inventory.Cluster{PausedSince: tc.pausedSince}

			publishNotReadyAddress(t.Context(), w, in, mon, tc.to)

			require.NoError(t, w.Client.Get(t.Context(), mon.Daemon.Key(), service))
			require.Equal(t, tc.want, service.Spec.PublishNotReadyAddresses)
		})
	}
}
