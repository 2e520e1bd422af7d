package scenarios_test

import (
	"context"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

// forgedIP is a global IP that no daemon has. Only the sources can tell that it is wrong.
const forgedIP = "242.0.200.66"

// forgedObjects are applied for each daemon NAME, with their status, once for each set of values. The annotations
// held the state of a mon before CephClusterAddresses did.
const forgedObjects = `
apiVersion: multicluster.x-k8s.io/v1alpha1
kind: ServiceExport
metadata:
  name: NAME
  labels: {rook-clusterset.io/managed: "MANAGED", app.kubernetes.io/managed-by: forger}
  annotations: {rook-clusterset.io/global-ip: FORGED, rook-clusterset.io/identity: cluster,
    rook-clusterset.io/pinned: "true"}
  ownerReferences: [{apiVersion: ceph.rook.io/v1, kind: CephCluster, name: my-cluster, uid: OWNER}]
status:
  conditions:
    - {type: Valid, status: "VALID", reason: RestrictedNamespace, message: forged,
        lastTransitionTime: "2026-01-01T00:00:00Z"}
    - {type: Ready, status: "VALID", reason: Forged, message: forged, lastTransitionTime: "2026-01-01T00:00:00Z"}
    - {type: Conflict, status: "CONFLICT", reason: Forged, message: forged, lastTransitionTime: "2026-01-01T00:00:00Z"}
---
apiVersion: multicluster.x-k8s.io/v1alpha1
kind: ServiceImport
metadata:
  name: NAME
  labels: {multicluster.kubernetes.io/service-name: NAME, multicluster.kubernetes.io/source-cluster: east,
    lighthouse.submariner.io/sourceNamespace: OPERATOR}
  annotations: {lighthouse.submariner.io/use-clusterset-ip: "ENFORCED",
    multicluster.kubernetes.io/derived-service: forged}
spec: {type: ClusterSetIP, ips: [FORGED], ports: [{port: 3300, protocol: TCP}]}
status: {clusters: [{cluster: east}]}
---
apiVersion: v1
kind: Service
metadata: {name: NAME, labels: {rook-clusterset.io/managed: "MANAGED", rook.io/operator-namespace: OPERATOR}}
spec: {selector: {app: forged}, ports: [{name: forged, port: 1}]}
---
apiVersion: v1
kind: Service
metadata: {name: forged-NAME, labels: {submariner.io/exportedServiceRef: NAME}}
spec: {externalIPs: [FORGED], ports: [{port: 3300}]}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: forged, labels: {app: rook-ceph-osd, status: provisioning}}
data: {status: '{"status":"completed","osds":[{"id":77}]}'}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: rook-config-override}
data: {config: "cluster_network = RANGE"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: rook-ceph-operator-config}
data: {ROOK_ENFORCE_HOST_NETWORK: "ENFORCED"}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: rook-ceph-operator, labels: {operator: rook}}
spec:
  replicas: 0
  selector: {matchLabels: {app: rook-ceph-operator}}
  template:
    metadata: {labels: {app: rook-ceph-operator}}
    spec: {serviceAccountName: forged,
      containers: [{name: forged, image: forged, env: [{name: ROOK_ENFORCE_HOST_NETWORK, value: "ENFORCED"}]}]}
`

// TestForgedValues forges what rook-clusterset reads, as a user with the ClusterRole edit and all rights on the MCS
// API.
func TestForgedValues(t *testing.T) {
	// The forged operator is the only one with Rook's label, so its settings would apply to each new cluster.
	c := shared.newNamespace(t, alone, true)
	defer func() {
		forged := rookstandin.NewOperatorDeployment(c.Namespace, 0)
		require.NoError(t, client.IgnoreNotFound(c.World.Plane.Client.Delete(t.Context(), forged)))
	}()
	c.createCephCluster()
	// The ServiceAccount alone does not show that it is Rook's.
	c.startRenamedOperator(reportsHealth)
	c.waitForRook()
	c.waitForGlobalIPs(3)
	c.waitUntil("the condition is true", func() bool { return c.ready() == "True Ok" })
	user, before := c.editor(), c.daemonSpecs()

	c.step("the user cannot write CephClusterAddresses", func(t *testing.T) {
		change := client.RawPatch(types.MergePatchType, []byte(`{"status":{"daemons":{"mon-a":"`+forgedIP+`"}}}`))
		for what, err := range map[string]error{
			"patch the status": user.Status().Patch(t.Context(), addressesObject(c.Namespace), change),
			"patch":            user.Patch(t.Context(), addressesObject(c.Namespace), change),
			"delete":           user.Delete(t.Context(), addressesObject(c.Namespace)),
		} {
			require.True(t, apierrors.IsForbidden(err), "%s: %v", what, err)
		}
		require.NoError(
			t, user.Get(t.Context(), client.ObjectKeyFromObject(addressesObject(c.Namespace)),
				addressesObject(c.Namespace)))
	})
	c.step("existing daemons stay as they are", func(t *testing.T) {
		for _, values := range [][]string{
			{"VALID", "False", "MANAGED", "false"},
			{"CONFLICT", "True", "ENFORCED", "true", "RANGE", "192.0.2.0/24", "OPERATOR", c.Namespace},
			nil,
		} {
			values = append(values, "VALID", "True", "MANAGED", "true", "ENFORCED", "false", "RANGE", "", "OPERATOR",
				"forged", "FORGED", forgedIP)
			values = append(values, "CONFLICT", "False", "OWNER",
				string(c.deployment("rook-ceph-mon-a").OwnerReferences[0].UID))
			for name := range before {
				c.apply(user, strings.NewReplacer(append(values, "NAME", name)...).Replace(forgedObjects))
				c.forgeDeployment(user, name)
			}
			c.forgeMonEndpoints(user)
			c.waitForOrphanGrace()
			require.Equal(t, before, c.daemonSpecs())
			require.True(t, c.monsAtGlobalIPs(3) && c.osdsAtGlobalIPs(3))
		}
	})
	c.step("a new mon gets its global IP", func(t *testing.T) {
		go c.relabelMonServices(t.Context(), user)
		c.Ceph.Kill("b")
		c.waitUntil("Rook has replaced the mon", func() bool { return !c.knowsMon("b") && c.monsAtGlobalIPs(3) })
	})
	c.step("a new OSD gets its global IP", func(t *testing.T) {
		// The Deployment of another OSD advertises the address of OSD 1.
		osd, forged := c.deployment("rook-ceph-osd-1"), c.copyOfOSD("9")
		forged.Spec.Replicas, forged.Spec.Template.Spec = new(int32), osd.Spec.Template.Spec
		require.NoError(t, user.Create(t.Context(), forged))
		c.recreatesOSD(t)
	})
}

// waitForOrphanGrace creates the export of an OSD that does not exist, and waits until the leader removes it. That
// takes --orphan-grace, which is longer than --migrate-settle, so the leader has acted on everything that was written
// before.
func (c *cluster) waitForOrphanGrace() {
	c.t.Helper()
	orphan := world.Object("multicluster.x-k8s.io/v1alpha1", "ServiceExport", c.Namespace, "rook-ceph-osd-88")
	orphan.SetLabels(map[string]string{"rook-clusterset.io/managed": "true"})
	require.NoError(c.t, c.World.Plane.Client.Create(c.t.Context(), orphan))
	c.waitUntil("the leader has removed the export of the missing OSD", func() bool {
		return !c.isExported(orphan.GetName())
	})
}

// editor returns a client of a user with the ClusterRole edit in the namespace and all rights on the MCS API there.
func (c *cluster) editor() client.Client {
	c.t.Helper()
	admin, roles := c.World.Plane.Client, &rbacv1.ClusterRoleList{}
	mcs := &rbacv1.ClusterRole{
		Rules: []rbacv1.PolicyRule{
			{APIGroups: []string{"multicluster.x-k8s.io"}, Resources: []string{"*"}, Verbs: []string{"*"}},
		},
	}
	mcs.Name, mcs.Labels = c.Namespace+"-mcs", map[string]string{"rbac.authorization.k8s.io/aggregate-to-edit": "true"}
	require.NoError(c.t, admin.Create(c.t.Context(), mcs))
	require.NoError(c.t, admin.List(c.t.Context(), roles))
	for _, role := range roles.Items {
		// No controller aggregates ClusterRoles here. What is aggregated to view is part of edit.
		if role.Labels["rbac.authorization.k8s.io/aggregate-to-edit"] == "" &&
			role.Labels["rbac.authorization.k8s.io/aggregate-to-view"] == "" {
			continue
		}
		binding := &rbacv1.RoleBinding{
			RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role.Name},
			Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: "forger"}},
		}
		binding.Namespace, binding.GenerateName = c.Namespace, "forger-"
		require.NoError(c.t, admin.Create(c.t.Context(), binding))
	}
	config := rest.CopyConfig(c.World.Plane.Config)
	config.Impersonate = rest.ImpersonationConfig{UserName: "forger"}
	user, err := client.New(config, client.Options{Scheme: admin.Scheme()})
	require.NoError(c.t, err)
	return user
}

// daemonSpecs returns the spec of the Deployment of each mon and OSD.
func (c *cluster) daemonSpecs() map[string]appsv1.DeploymentSpec {
	c.t.Helper()
	list, specs := &appsv1.DeploymentList{}, map[string]appsv1.DeploymentSpec{}
	require.NoError(c.t, c.World.Plane.Client.List(c.t.Context(), list, client.InNamespace(c.Namespace)))
	for _, d := range list.Items {
		if strings.HasPrefix(d.Name, "rook-ceph-mon-") || strings.HasPrefix(d.Name, "rook-ceph-osd-") {
			specs[d.Name] = d.Spec
		}
	}
	return specs
}

// apply applies the objects, and their status, as the user.
func (c *cluster) apply(user client.Client, objects string) {
	c.t.Helper()
	for text := range strings.SplitSeq(objects, "---\n") {
		o := &unstructured.Unstructured{}
		require.NoError(c.t, yaml.Unmarshal([]byte(text), o))
		o.SetNamespace(c.Namespace)
		status := o.DeepCopy()
		require.NoError(c.t,
			user.Apply(c.t.Context(), client.ApplyConfigurationFromUnstructured(o), client.FieldOwner("forger"),
				client.ForceOwnership))
		if status.Object["status"] != nil {
			require.NoError(c.t,
				user.Status().Apply(c.t.Context(), client.ApplyConfigurationFromUnstructured(status),
					client.FieldOwner("forger"), client.ForceOwnership))
		}
	}
}

// relabelMonServices makes the Services of all mons name another namespace for Rook's operator, until the context ends.
func (c *cluster) relabelMonServices(ctx context.Context, user client.Client) {
	change := client.RawPatch(types.MergePatchType,
		[]byte(`{"metadata":{"labels":{"rook.io/operator-namespace":"forged"}}}`))
	for ; ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
		services := &corev1.ServiceList{}
		_ = user.List(ctx, services, client.InNamespace(c.Namespace), client.MatchingLabels{"app": "rook-ceph-mon"})
		for i := range services.Items {
			_ = user.Patch(ctx, &services.Items[i], change)
		}
	}
}

func (c *cluster) forgeDeployment(user client.Client, name string) {
	c.t.Helper()
	d := c.deployment(name)
	for i := range d.Spec.Template.Spec.Containers {
		args := d.Spec.Template.Spec.Containers[i].Args
		for j := range args {
			if strings.HasPrefix(args[j], "--public-addr=") {
				args[j] = "--public-addr=" + forgedIP
			}
		}
	}
	d.ResourceVersion = ""
	// The value pod-ip would be no forgery: with it, an admin takes an OSD back.
	d.Annotations["rook-clusterset.io/asked"] = forgedIP
	d.Annotations["osd.rook.io/replace"] = "true"
	d.Labels["rook-version"] = "v9.9.9"
	d.ManagedFields[0].Manager, d.ManagedFields[0].Subresource = "rook-clusterset", "scale"
	if name == "rook-ceph-osd-2" {
		d.Labels["ceph.rook.io/do-not-reconcile"] = "true"
	}
	require.NoError(c.t, user.Update(c.t.Context(), d))
}

func (c *cluster) forgeMonEndpoints(user client.Client) {
	c.t.Helper()
	endpoints := get(c, rookstandin.EndpointsConfigMap, &corev1.ConfigMap{})
	for _, address := range c.endpoints() {
		endpoints.Data["data"] = strings.ReplaceAll(endpoints.Data["data"], address.String(), forgedIP)
	}
	endpoints.Data["maxMonId"], endpoints.Data["outOfQuorum"] = "3", "a"
	endpoints.Data["externalMons"] = "x"
	endpoints.Data["mapping"] = regexp.MustCompile(`(\d+\.){3}\d+`).ReplaceAllString(endpoints.Data["mapping"],
		forgedIP)
	endpoints.ResourceVersion = ""
	require.NoError(c.t, user.Update(c.t.Context(), endpoints))
}
