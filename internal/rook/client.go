package rook

import (
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// CephClientKind is the kind from which Rook creates a Ceph user, and a Secret with its key.
const CephClientKind = "CephClient"

// ClientSecretName returns the default name of the Secret with the key of a CephClient
// (rook v1.20 pkg/operator/ceph/client/controller.go).
func ClientSecretName(client string) string { return "rook-ceph-client-" + client }

// IsClientReady returns whether Rook has applied the current spec of a CephClient.
func IsClientReady(client *unstructured.Unstructured) bool {
	phase, _, _ := unstructured.NestedString(client.Object, "status", "phase")
	observed, _, _ := unstructured.NestedInt64(client.Object, "status", "observedGeneration")
	return phase == "Ready" && observed == client.GetGeneration()
}

var poolInCaps = regexp.MustCompile(`\bpool=([^\s,;]+)`)

// ClientPools returns the sorted pools that a CephClient names in its caps for one type of daemon, such as "osd".
func ClientPools(client *unstructured.Unstructured, daemon string) []string {
	caps, _, _ := unstructured.NestedString(client.Object, "spec", "caps", daemon)
	var pools []string
	for _, match := range poolInCaps.FindAllStringSubmatch(caps, -1) {
		pools = append(pools, match[1])
	}
	slices.Sort(pools)
	return slices.Compact(pools)
}
