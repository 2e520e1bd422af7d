package audit

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/manifests"
)

func TestCompare(t *testing.T) {
	scale := Right{Verb: "update", Group: "apps", Resource: "deployments/scale"}
	reload := Right{Verb: "delete", Resource: "configmaps", Name: "reload"}
	lease := Right{Verb: "create", Group: "coordination.k8s.io", Resource: "leases", Namespace: "rook-clusterset"}
	mon := Right{Verb: "update", Group: "apps", Resource: "deployments/scale", Name: "mon-a", Namespace: "rook"}
	reloadInRook := Right{Verb: "delete", Resource: "configmaps", Name: "reload", Namespace: "rook"}
	otherInRook := Right{Verb: "delete", Resource: "configmaps", Name: "other", Namespace: "rook"}
	leaseInRook := Right{Verb: "create", Group: "coordination.k8s.io", Resource: "leases", Namespace: "rook"}
	for name, c := range map[string]struct{ given, needed, missing, unused []Right }{
		"a right without a name allows each name": {given: []Right{scale}, needed: []Right{mon}},
		"a right that is not needed": {
			given: []Right{scale, reload}, needed: []Right{mon}, unused: []Right{reload},
		},
		"a right to one name": {given: []Right{reload}, needed: []Right{reloadInRook}},
		"a right to one name does not allow another name": {
			given: []Right{reload}, needed: []Right{otherInRook}, missing: []Right{otherInRook},
			unused: []Right{reload},
		},
		"a right in one namespace": {given: []Right{lease}, needed: []Right{lease}},
		"a right in one namespace does not allow another": {
			given: []Right{lease}, needed: []Right{leaseInRook}, missing: []Right{leaseInRook}, unused: []Right{lease},
		},
		"a missing right is returned once": {
			needed: []Right{reloadInRook, otherInRook, mon}, missing: []Right{reloadInRook, mon},
		},
	} {
		t.Run(name, func(t *testing.T) {
			missing, unused := Compare(c.given, c.needed)
			require.Equal(t, c.missing, missing)
			require.Equal(t, c.unused, unused)
		})
	}
}

func TestRightsAreThoseOfTheRolesOfTheManager(t *testing.T) {
	rights, err := Rights(manifests.Install)
	require.NoError(t, err)
	var text []string
	for _, right := range rights {
		text = append(text, right.String())
	}
	require.Subset(t, text, []string{
		"watch namespaces",
		"patch deployments/scale.apps",
		"delete configmaps rook-clusterset-reload",
		"get leases.coordination.k8s.io rook-clusterset-exporter in namespace rook-clusterset",
	})
	require.NotContains(t, text, "get ", "the role for Prometheus does not belong to rook-clusterset")
}

func TestReadReturnsTheRightsThatRequestsNeed(t *testing.T) {
	const (
		byUs = `"annotations":{"authorization.k8s.io/decision":"allow","authorization.k8s.io/reason":"RBAC: ` +
			`allowed by ClusterRoleBinding \"rook-clusterset\" of ClusterRole \"rook-clusterset\" to ServiceAccount ` +
			`\"rook-clusterset/rook-clusterset\""}}`
		byOthers = `"annotations":{"authorization.k8s.io/decision":"allow","authorization.k8s.io/reason":"RBAC: ` +
			`allowed by ClusterRoleBinding \"system:basic-user\" of ClusterRole \"system:basic-user\" to Group ` +
			`\"system:authenticated\""}}`
		denied = `"annotations":{"authorization.k8s.io/decision":"forbid","authorization.k8s.io/reason":""}}`
		pods   = `{"verb":"get","objectRef":{"resource":"pods","namespace":"rook","name":"mon-a"},`
	)
	for name, c := range map[string]struct {
		log  string
		want []Right
	}{
		"a request": {
			pods + byUs, []Right{{Verb: "get", Resource: "pods", Name: "mon-a", Namespace: "rook"}},
		},
		"a request that the role for Rook's namespaces allows": {
			pods + strings.ReplaceAll(byUs, `Role \"rook-clusterset`, `Role \"rook-clusterset-writer`),
			[]Right{{Verb: "get", Resource: "pods", Name: "mon-a", Namespace: "rook"}},
		},
		"a denied request": {
			pods + denied, []Right{{Verb: "get", Resource: "pods", Name: "mon-a", Namespace: "rook"}},
		},
		"a request that all users may do": {pods + byOthers, nil},
		"the same request twice": {
			pods + byUs + "\n" + pods + byUs,
			[]Right{{Verb: "get", Resource: "pods", Name: "mon-a", Namespace: "rook"}},
		},
		"a request that is cut off": {pods, nil},
		"a subresource": {
			`{"verb":"update","objectRef":{"apiGroup":"apps","resource":"deployments","subresource":"scale"},` + byUs,
			[]Right{{Verb: "update", Group: "apps", Resource: "deployments/scale"}},
		},
		"an apply that creates the object": {
			`{"verb":"patch","objectRef":{"resource":"services"},"responseStatus":{"code":201},` + byUs,
			[]Right{{Verb: "patch", Resource: "services"}, {Verb: "create", Resource: "services"}},
		},
		"an apply that changes the object": {
			`{"verb":"patch","objectRef":{"resource":"services"},"responseStatus":{"code":200},` + byUs,
			[]Right{{Verb: "patch", Resource: "services"}},
		},
		"a watch": {
			`{"verb":"watch","objectRef":{"resource":"pods"},` + byUs,
			[]Right{{Verb: "list", Resource: "pods"}, {Verb: "watch", Resource: "pods"}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			require.NoError(t, os.WriteFile(filepath.Join(dir, "apiserver.log"), []byte(c.log), 0o600))
			rights, err := Read(dir)
			require.NoError(t, err)
			require.ElementsMatch(t, c.want, rights)
		})
	}
}
