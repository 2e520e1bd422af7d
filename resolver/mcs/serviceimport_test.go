package mcs_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

func TestCacheKeepsOnlyTheFieldsOfAServiceImportThatAreRead(t *testing.T) {
	all := mcs.Kinds(mcs.DefaultSubmarinerNamespace)
	imports := all[slices.IndexFunc(all, func(k kube.Kind) bool { return k.Kind == "ServiceImport" })]
	has := func(o *unstructured.Unstructured, path ...string) bool {
		_, found, _ := unstructured.NestedFieldNoCopy(o.Object, path...)
		return found
	}
	of := func(metadata, spec string) *unstructured.Unstructured {
		return imports.Keep(object(t, `
apiVersion: multicluster.x-k8s.io/v1alpha1
kind: ServiceImport
metadata: `+metadata+`
spec: `+spec+`
status: {clusters: [{cluster: cluster-a}]}
`))
	}
	const labels = `labels: {lighthouse.submariner.io/sourceNamespace: rook-ceph, ` +
		`multicluster.kubernetes.io/service-name: rook-ceph-mon-a, other: x}`

	ofSubmariner := of(`{name: i, namespace: submariner-operator, `+labels+`}`, `{ips: [242.0.0.1]}`)
	require.Equal(t, map[string]string{
		"lighthouse.submariner.io/sourceNamespace": "rook-ceph",
		"multicluster.kubernetes.io/service-name":  "rook-ceph-mon-a",
	}, ofSubmariner.GetLabels())
	require.True(t, has(ofSubmariner, "spec", "ips"))
	require.False(t, has(ofSubmariner, "status"), "its name has the exporting cluster")

	plain := of(`{name: rook-ceph-mon-a, namespace: rook-ceph}`, `{ips: [242.0.0.1], type: ClusterSetIP}`)
	require.True(t, has(plain, "status", "clusters"))
	require.False(t, has(plain, "spec", "type"))

	empty := of(`{name: rook-ceph-mon-a, namespace: rook-ceph}`, `{type: ClusterSetIP}`)
	require.True(t, has(empty, "status", "clusters"), "they show whether the DNS name is shared")
	require.Equal(t, "rook-ceph-mon-a", empty.GetName())
}
