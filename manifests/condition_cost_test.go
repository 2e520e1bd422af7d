package manifests

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// monsOf returns the longest addresses of as many mons.
func monsOf(count int) []string {
	var addresses []string
	for i := range count {
		addresses = append(addresses, fmt.Sprintf("fd42:1111:2222:3333:4444:5555:6666:%x", 0x1000+i))
	}
	return addresses
}

func formatEach(format string, addresses []string) []string {
	var texts []string
	for _, address := range addresses {
		texts = append(texts, fmt.Sprintf(format, address))
	}
	return texts
}

// csiConfigOf returns a CSI configuration with an entry for each subvolume group.
func csiConfigOf(entries int, monitors []string) string {
	var texts []string
	for i := range entries {
		texts = append(texts,
			fmt.Sprintf(`{"clusterID":"%032x","monitors":["%s"],"namespace":"rook-ceph"}`,
				i, strings.Join(monitors, `","`)))
	}
	return "[" + strings.Join(texts, ",") + "]"
}

// A condition that exceeds the cost limit of CEL rejects the write, although the replicas are healthy.
func TestConditionsStayWithinTheCostLimit(t *testing.T) {
	config, admin := apiServer(t)
	require.NoError(t, rookstandin.InstallKinds(config))
	csi := func(entries int, format string) func([]string) client.Object {
		return func(mons []string) client.Object {
			return &corev1.ConfigMap{
				ObjectMeta: named("rook-ceph", rook.CSIConfigName, nil),
				Data:       map[string]string{rook.EndpointsCSIKey: csiConfigOf(entries, formatEach(format, mons))},
			}
		}
	}
	endpoints := func(mons []string) client.Object {
		return &corev1.ConfigMap{ObjectMeta: named("rook-ceph", rook.MonEndpointsName, nil), Data: map[string]string{
			rook.EndpointsDataKey: strings.Join(formatEach("abc=[%s]:6789", mons), ","),
			rook.EndpointsCSIKey:  csiConfigOf(1, formatEach("[%s]:6789", mons)),
		}}
	}
	monHost := func(mons []string) client.Object {
		hosts := strings.Join(formatEach("[v2:[%[1]s]:3300,v1:[%[1]s]:6789]", mons), ",")
		return &corev1.Secret{
			ObjectMeta: named("rook-ceph", rook.ConfigSecretName, nil),
			StringData: map[string]string{"mon_host": hosts},
		}
	}
	activeMons := func(mons []string) client.Object {
		s := slice(named("rook-ceph", rook.ActiveMonsIPv6Name, nil), discoveryv1.AddressTypeIPv6)
		for addresses := range slices.Chunk(mons, 100) {
			s.Endpoints = append(s.Endpoints, discoveryv1.Endpoint{Addresses: addresses})
		}
		return s
	}
	connection := func(mons []string) client.Object {
		u := &unstructured.Unstructured{
			Object: map[string]any{"apiVersion": "csi.ceph.io/v1", "kind": "CephConnection"},
		}
		u.SetNamespace("rook-ceph")
		u.SetName(fmt.Sprintf("mons-%d", len(mons)))
		require.NoError(t,
			unstructured.SetNestedStringSlice(u.Object, formatEach("[%s]:6789", mons), "spec", "monitors"))
		return u
	}
	// Rook runs up to 9 mons, and one more in a failover.
	const most = 10
	for _, c := range []struct {
		name   string
		object func(mons []string) client.Object
		mons   []string
		// compared is true if the same mons in another order need no replica.
		compared bool
	}{
		{"the mon endpoints", endpoints, monsOf(most), true},
		{"the mon endpoints with 3,000 mons", endpoints, monsOf(3000), false},
		{"mon_host", monHost, monsOf(most), true},
		{"mon_host with the most mons that are compared", monHost, monsOf(15), true},
		{"mon_host with 3,000 mons", monHost, monsOf(3000), false},
		{"the active mons", activeMons, monsOf(most), true},
		{"500 active mons", activeMons, monsOf(500), true},
		{"3,000 active mons", activeMons, monsOf(3000), false},
		{"a CephConnection", connection, monsOf(most), true},
		{"a CephConnection with 3,000 mons", connection, monsOf(3000), false},
		{
			"100 CSI entries with five mons", csi(100, "%s:6789"),
			[]string{"242.0.0.1", "242.0.0.2", "242.0.0.3", "242.0.0.4", "242.0.0.5"},
			true,
		},
		{
			"190 CSI entries with five mons", csi(190, "%s:6789"),
			[]string{"242.0.0.1", "242.0.0.2", "242.0.0.3", "242.0.0.4", "242.0.0.5"},
			false,
		},
		{"a CSI configuration of almost 1 MiB", csi(1800, "[%s]:6789"), monsOf(most), false},
	} {
		t.Run(c.name, func(t *testing.T) {
			stored := c.object(c.mons)
			require.NoError(t, admin.Create(t.Context(), stored))
			installWebhooks(t, admin)
			update := func(mons []string) error {
				object := c.object(mons)
				object.SetResourceVersion(stored.GetResourceVersion())
				return admin.Update(t.Context(), object, &client.UpdateOptions{DryRun: []string{metav1.DryRunAll}})
			}
			reversed := slices.Clone(c.mons)
			slices.Reverse(reversed)
			if c.compared {
				require.NoError(t, update(reversed))
			} else {
				require.ErrorContains(t, update(reversed), "failed calling webhook")
			}
			reversed[0] = "fd00::1"
			require.ErrorContains(t, update(reversed), "failed calling webhook")
		})
		emptyNamespaces(t, admin)
	}
}
