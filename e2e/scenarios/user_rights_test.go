package scenarios_test

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

// commandsNeedNoAdmin runs the commands in a healthy cluster as users with fewer rights. They use impersonation, so
// that the audit of the rights of rook-clusterset does not count them.
func (c *cluster) commandsNeedNoAdmin(t *testing.T) {
	const pod = "system:serviceaccount:rook-clusterset:rook-clusterset"
	user, withoutRights := c.Namespace+"-user", "--as=guest"
	require.NoError(t, c.World.Plane.Client.Create(t.Context(), &rbacv1.ClusterRoleBinding{
		Name:     user,
		RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "rook-clusterset-diagnose"},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, Name: user}},
	}))
	args := []string{"-n", c.Namespace, "--dns-server=" + c.World.MCS.DNSAddr()}
	c.waitForChecks(append(args, "--as="+user)...)
	for _, name := range []string{user, pod} {
		for _, command := range []string{"status", "plan", "version"} {
			said, err := c.World.Run(t.Context(), command, "-n", c.Namespace, "--as="+name)
			require.NoError(t, err)
			require.Zero(t, said.Code, "%s as %s: %s%s", command, name, said.Out, said.Err)
			require.NotContains(t, said.Err, "unknown")
		}
	}
	// The manager itself doesn't list its pods, so only this request shows the audit that the right is needed.
	said, err := c.World.RunAsPod(t.Context(), "version")
	require.NoError(t, err)
	require.NotContains(t, said.Err, "unknown")
	c.requireCannotCreateTheOSDOfCheck(t, user)

	report, _ := c.check(append(args, "--as="+pod)...)
	var unknown []string
	for _, result := range report {
		if result.Verdict != outcome.OK {
			require.Equal(t, outcome.Unknown, result.Verdict, "%+v", result)
			unknown = append(unknown, result.Check)
		}
	}
	listed := []string{"external-ips", "gateway", "cilium", "policies", "certificate", "keep-addresses", "rights"}
	require.Subset(t, listed, unknown, "docs/reference/security.md lists these checks")
	c.command("gather", "--as="+pod, "-f", filepath.Join(t.TempDir(), "report.zip"))

	report, code := c.check(append(args, withoutRights)...)
	require.Equal(t, 2, code, "%+v", report)
	for _, args := range [][]string{{"status"}, {"plan"}, {"gather", "-f", filepath.Join(t.TempDir(), "report.zip")}} {
		said, err := c.World.Run(t.Context(), append(args, "-n", c.Namespace, withoutRights)...)
		require.NoError(t, err)
		require.Equal(t, 2, said.Code, said.Err)
		require.Contains(t, said.Err, "rook-clusterset-diagnose")
	}
}

// requireCannotCreateTheOSDOfCheck asserts that the right for the dry run lets the user start no pod.
func (c *cluster) requireCannotCreateTheOSDOfCheck(t *testing.T, user string) {
	config := rest.CopyConfig(c.World.Plane.Config)
	config.Impersonate.UserName = user
	asUser, err := client.New(config, client.Options{})
	require.NoError(t, err)
	d := rookstandin.NewOperatorDeployment(c.Namespace, 1)
	d.TypeMeta = metav1.TypeMeta{APIVersion: appsv1.SchemeGroupVersion.String(), Kind: "Deployment"}
	d.Name = "rook-ceph-osd-99999"
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(d)
	require.NoError(t, err)
	err = asUser.Apply(t.Context(),
		client.ApplyConfigurationFromUnstructured(&unstructured.Unstructured{Object: content}), client.FieldOwner(user))
	require.True(t, apierrors.IsForbidden(err), "%v", err)
}
