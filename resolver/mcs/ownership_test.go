package mcs_test

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

// withPlainName returns a cluster in which only the plain DNS name of mon a answers, and whose ServiceImport has the
// given metadata, addresses and exporters.
func withPlainName(t *testing.T, id, cidr, shape string, exporters []string) *mcs.Provider {
	t.Helper()
	var clusters []string
	for _, exporter := range exporters {
		clusters = append(clusters, "{cluster: "+exporter+"}")
	}
	imported := fmt.Sprintf(`{apiVersion: multicluster.x-k8s.io/v1alpha1, kind: ServiceImport, status: {clusters: [%s]},
		metadata: {name: rook-ceph-mon-a, namespace: rook-ceph%s}`, strings.Join(clusters, ", "), shape)
	lookup := func(_ context.Context, _, name string) ([]netip.Addr, error) {
		if name != unprefixed {
			return nil, &net.DNSError{Err: "no such host", IsNotFound: true}
		}
		return []netip.Addr{netip.MustParseAddr("242.1.0.1")}, nil
	}
	return fakeCluster{objects: objects(t, imported), options: mcs.Options{
		ClusterID: id, GlobalCIDRs: ranges(cidr), DNSWithoutClusterID: true, LookupDNS: lookup,
	}}.resolver(t)
}

func TestAddressIsOnlyUsedIfItsExporterIsThisCluster(t *testing.T) {
	for _, c := range []struct {
		id        string
		exporters []string
		want      reason.Code
	}{
		{"", nil, ""},
		{"east", []string{"east"}, ""},
		{"east.example", []string{"east.example"}, ""},
		{"", []string{"west"}, reason.OtherExporter},
		{"", []string{"242-0-0-0"}, reason.OtherExporter},
		{"east", []string{"west"}, reason.OtherExporter},
		{"", []string{"east", "west"}, reason.SeveralExporters},
		{"east", []string{"east", "west"}, reason.SeveralExporters},
	} {
		for name, shape := range map[string]string{
			"no IP": "}", "an IP": "}, spec: {ips: [242.1.0.1]}",
			"labels": ", labels: {lighthouse.submariner.io/sourceNamespace: rook-ceph, " +
				"multicluster.kubernetes.io/service-name: rook-ceph-mon-a}}",
		} {
			t.Run(fmt.Sprint(c, name), func(t *testing.T) {
				_, err := resolve(t.Context(), withPlainName(t, c.id, "242.0.0.0/8", shape, c.exporters))
				if c.want == "" {
					require.NoError(t, err)
					return
				}
				requireRefusal(t, err, c.want, c.exporters...)
				_, err = resolve(t.Context(), withPlainName(t, c.id, "242.0.0.0/16", shape, c.exporters))
				requireRefusal(t, err, c.want, c.exporters...)
				require.NotContains(t, err.Error()+c.want.Remedy("", "").Words, "global-cidr")
			})
		}
	}
}

func TestCheckAsksForTheClusterIDIfAServiceImportNamesAnExporter(t *testing.T) {
	verdict := func(id string, exporters ...string) outcome.Verdict {
		clusterset := withPlainName(t, id, "242.0.0.0/16", "}", exporters).Registration().Checks[0]
		found, err := clusterset.Run(t.Context(), resolver.CheckInput{Namespaces: []string{"rook-ceph"}})
		require.NoError(t, err)
		return found.Verdict
	}
	require.Equal(t, outcome.Failure, verdict("", "east"))
	require.Equal(t, outcome.OK, verdict("east", "east"))
	require.Equal(t, outcome.OK, verdict(""))
}
