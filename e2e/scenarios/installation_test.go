package scenarios_test

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/semaphore"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/pages"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

// newUserBeforeInstallation returns the user of a cluster that only has cert-manager, Submariner and Rook's operator.
func newUserBeforeInstallation(t *testing.T) user {
	t.Helper()
	waitForSlots(t, semaphore.NewWeighted(1), 1)
	plane, err := controlplane.Start(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, plane.Stop()) })
	watchReplicas(t, plane)
	require.NoError(t, mcsstandin.Install(plane.Config, mcsstandin.V1Beta1))
	w := &world.World{Plane: plane}
	w.MCS, err = mcsstandin.Start(t.Context(), mcsstandin.Options{Config: plane.Config})
	require.NoError(t, err)
	require.NoError(t, ceph.RunKubelet(t.Context(), plane.Client, controlplane.Namespace, rookstandin.DefaultNodes))
	u := newUser(newCluster(t, w, "rook-ceph", false))
	u.createRookDeployment()
	u.startOperator(reportsHealth)
	return u
}

// TestInstallation runs the commands of the documentation.
func TestInstallation(t *testing.T) {
	u := newUserBeforeInstallation(t)
	u.step("the quick start creates a cluster with global IPs", func(t *testing.T) {
		// Both clusters of the quick start are this one, so each command also runs on its own result.
		u.run("for c in east west; do kubectl config set-context $c --cluster=plane --user=plane; done")
		u.runReplicasOnceInstalled()
		u.runPages("install-with-submariner")
		// Nothing here could run the agent's pod.
		u.run("kubectl delete -f bin/manifests/agent.yaml")
		u.label("enabled", "true")
		u.runPages("create-ceph")
		u.runPages("global-ips")
		u.waitForGlobalIPs(3)
		u.run("kubectl rook-clusterset check -n rook-ceph --wait=" + waitForCheck)
		u.requireDocumentedMetrics()
	})
	u.step("the other commands run", func(*testing.T) {
		u.runPages("install")
		u.runPages("look")
		u.runPages("switches")
		u.runPages("recovery")
		u.runPages("escape")
	})
	u.step("Kustomize installs from a Git URL", u.installsWithKustomize)
	u.step("rendered manifests name other namespaces, and the daemons keep their addresses", u.dropsItsNamespace)
	u.step("rendered manifests set a range", func(t *testing.T) {
		u.render("range: {cidrs: [10.200.0.0/16]}")
		require.Equal(t, []string{"manager", "--rook-namespaces=rook-ceph", "--range-cidr=10.200.0.0/16"},
			u.manager().Spec.Template.Spec.Containers[0].Args)
	})
	u.step("kubectl removes everything but the exports", func(t *testing.T) {
		u.runPages("install")
		u.waitForGlobalIPs(3)
		u.stopReplicas()
		u.runPages("uninstall")
		u.requireUninstalled()
	})
	u.step("check prints the commands that clean up", u.cleansUpAfterUninstallation)
	u.step("Helm doesn't drop a range that is in use", u.keepsRangesInUse)
	u.step("Helm upgrades an earlier release", func(*testing.T) {
		u.label("enabled", nil)
		u.runReplicasOnceInstalled()
		u.run(`cp -R manifests/chart old; sed -i -E 's/^(appV|v)ersion.*/\1ersion: 0.0.1/' old/Chart.yaml
			helm install rook-clusterset ./old --namespace rook-clusterset --create-namespace \
			  --set agent.enabled=false`)
		u.runPages("helm")
		u.label("enabled", "true")
		u.waitForGlobalIPs(3)
	})
	u.step("Helm doesn't drop an enabled namespace", func(t *testing.T) {
		said := u.run("! helm upgrade rook-clusterset manifests/chart --namespace rook-clusterset " +
			"--set 'namespaces={default}' 2>&1")
		require.Contains(t, said, "namespace rook-ceph is enabled but isn't in the value namespaces")
	})
	u.step("Helm moves it to the host network", func(t *testing.T) {
		before := u.webhooks().Generation
		u.runPages("helm-host-network")
		u.waitUntil("Pod Security refuses the new pods", func() bool {
			d := u.manager()
			return d.Status.AvailableReplicas > 0 &&
				slices.ContainsFunc(d.Status.Conditions, func(c appsv1.DeploymentCondition) bool {
					return c.Type == appsv1.DeploymentReplicaFailure &&
						strings.Contains(c.Message, `violates PodSecurity "restricted`)
				})
		})
		u.runPages("helm-privileged")
		require.True(t, u.manager().Spec.Template.Spec.HostNetwork)
		require.Equal(t, before, u.webhooks().Generation, "the webhooks keep their CA")
	})
	u.step("Helm removes the webhooks before the pods", func(t *testing.T) {
		webhooksDeleted := u.deletion(&admissionregistrationv1.MutatingWebhookConfigurationList{},
			client.MatchingFields{"metadata.name": "rook-clusterset"})
		managerDeleted := u.deletion(&appsv1.DeploymentList{}, client.InNamespace(controlplane.Namespace))
		u.stopReplicas()
		u.runPages("helm-uninstall")
		require.Less(t, webhooksDeleted(), managerDeleted())
		u.runPages("helm-namespace")
		u.requireUninstalled()
	})
}

// installsWithKustomize lets Git take the project's URL for a repository with the manifests of this tree.
func (u user) installsWithKustomize(t *testing.T) {
	u.run(`git init -q -b main github/rook-clusterset
		cp -RL manifests github/rook-clusterset/
		git -C github/rook-clusterset add .
		git -C github/rook-clusterset -c user.name=test -c user.email=test@example.com commit -qm manifests
		git config --global "url.file://$PWD/github/.insteadOf" https://github.com/rook-clusterset/`)
	u.runPages("kustomization")
	const rendered, policy = "kubectl kustomize rook-clusterset-site", "kind: MutatingAdmissionPolicy"
	require.Contains(t, u.run(rendered), policy)
	if u.servesMutatingPolicies() {
		u.runPages("kustomize")
	}
	u.runPages("kustomization-for-older")
	require.NotContains(t, u.run(rendered), policy)
	u.runPages("kustomize")
	require.NotEmpty(t, u.webhooks().Webhooks)
	require.Regexp(t, `^registry\.example/rook-clusterset:v`, u.manager().Spec.Template.Spec.Containers[0].Image)
}

func (u user) keepsRangesInUse(t *testing.T) {
	// Nothing is installed at this point, so no policy guards the label, and the range has no effect.
	u.run("kubectl create namespace other; kubectl label namespace other rook-clusterset.io/enabled=true")
	defer u.run("kubectl label namespace other rook-clusterset.io/enabled-")
	const dryRun = "helm upgrade --install rook-clusterset manifests/chart --namespace rook-clusterset " +
		"--dry-run=server --set 'namespaces={rook-ceph,other}' "
	for _, c := range []struct {
		name, inUse, allowed string
		isRefused            bool
	}{
		{"the value is missing", "10.200.1.0/24", "", true},
		{"another range", "10.200.1.0/24", `"10.201.0.0/16"`, true},
		{"a part of the range", "10.200.1.0/24", `"10.200.1.0/25"`, true},
		{"the same range", "10.200.1.0/24", `"10.200.1.0/24"`, false},
		{"a wider range", "10.200.1.0/24", `"10.99.0.0/16", "10.200.0.0/21"`, false},
		{"another IPv6 range", "fd00:1::100/120", `"fd00:2::/64"`, true},
		{"a wider IPv6 range", "fd00:1::100/120", `"fd00:1::/64"`, false},
	} {
		u.run("kubectl annotate namespace other --overwrite rook-clusterset.io/cidr=" + c.inUse)
		said := u.run(dryRun + "--set-json 'range.cidrs=[" + c.allowed + "]' 2>&1 || true")
		if c.isRefused {
			require.Contains(t, said, "namespace other is enabled and has the range "+c.inUse, c.name)
		} else {
			require.Contains(t, said, "STATUS: pending-install", c.name)
		}
	}
	u.run(`kubectl annotate namespace other rook-clusterset.io/cidr-
		kubectl -n other create service clusterip lost --tcp=3300
		kubectl -n other annotate service lost rook-clusterset.io/address=242.1.255.253
		kubectl -n other label service lost --overwrite app=rook-clusterset-fallback`)
	defer u.run("kubectl -n other delete service lost")
	for flags, isRefused := range map[string]bool{
		"":                                      false,
		"--set 'fallback.cidrs={242.1.0.0/16}'": false,
		"--set 'fallback.cidrs={242.0.0.0/16}'": true,
		"--set fallback.enabled=false":          true,
		"--set 'range.cidrs={10.200.0.0/16}'":   true,
		"--set 'range.cidrs={10.200.0.0/16}' --set 'fallback.cidrs={242.0.0.0/8}'": false,
	} {
		said := u.run(dryRun + flags + " 2>&1 || true")
		if isRefused {
			require.Contains(t, said, "Service other/lost keeps a daemon reachable at 242.1.255.253", flags)
		} else {
			require.Contains(t, said, "STATUS: pending-install", flags)
		}
	}
}

// user copies commands from the documentation into a shell, in a directory with the manifests of the repository.
type user struct {
	*cluster
	root, home string
}

func newUser(c *cluster) user {
	c.t.Helper()
	root, err := assets.ModuleRoot(c.t.Context())
	require.NoError(c.t, err)
	program, err := c.World.Plane.Program(c.t.Context())
	require.NoError(c.t, err)
	kubectl, err := assets.Program(c.t.Context(), "kubectl")
	require.NoError(c.t, err)
	helm, err := assets.Helm(c.t.Context())
	require.NoError(c.t, err)
	u := user{c, root, c.t.TempDir()}
	// The manifests of `make push` only differ in the image, which nothing pulls here.
	require.NoError(c.t, os.Mkdir(filepath.Join(u.home, "bin"), 0o700))
	require.NoError(c.t, os.Symlink("../manifests", filepath.Join(u.home, "bin", "manifests")))
	for name, target := range map[string]string{
		"kubectl": kubectl, "kubectl-rook_clusterset": program, "rook-clusterset": program,
		"manifests": filepath.Join(root, "manifests"), "examples": filepath.Join(root, "examples"),
		"helm": filepath.Join(helm, "helm"),
	} {
		require.NoError(c.t, os.Symlink(target, filepath.Join(u.home, name)))
	}
	return u
}

// run runs a script, fails if one of its commands does, and returns the output.
func (u user) run(script string) string {
	u.t.Helper()
	cmd := exec.CommandContext(aborted, "bash", "-euo", "pipefail", "-c", script)
	// A child of the shell would keep the output open.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.Dir = u.home
	cmd.Env = append(os.Environ(), "PATH="+u.home+":"+os.Getenv("PATH"), "KUBECONFIG="+u.World.Plane.Kubeconfig,
		"HOME="+u.home)
	out, err := cmd.CombinedOutput()
	require.NoError(u.t, errors.Join(context.Cause(aborted), err), "%s\n%s", script, out)
	return string(out)
}

// needsMutatingPolicies matches what a user leaves out before Kubernetes 1.36.
var needsMutatingPolicies = regexp.MustCompile(`.*(keep-addresses|mutatingadmissionpolic).*|--set keepAddresses\S+`)

// runPages runs the blocks of the documentation with the name, in the order of the pages, and returns their output.
func (u user) runPages(name string) (printed string) {
	u.t.Helper()
	blocks, err := pages.ToRun(u.root, name)
	require.NoError(u.t, err)
	for _, block := range blocks {
		u.t.Log(block)
		if !u.servesMutatingPolicies() {
			block.Script = needsMutatingPolicies.ReplaceAllString(block.Script, "")
		}
		// Nothing here would run the pod of the volume agent.
		const release = "rook-clusterset manifests/chart"
		block.Script = strings.ReplaceAll(block.Script, release, release+" --set agent.enabled=false")
		// The time limits in the documentation are too short for a slow machine.
		timeLimit := regexp.MustCompile(`(--wait|--timeout)[ =]\dm\b`)
		printed += u.run(timeLimit.ReplaceAllString(block.Script, "$1="+waitForCheck))
	}
	return printed
}

// render applies the manifests that the chart has with these values, without a Helm release.
func (u user) render(values string) {
	u.t.Helper()
	require.NoError(u.t, os.WriteFile(filepath.Join(u.home, "values.yaml"), []byte(values), 0o600))
	u.runPages("helm-template")
}

// runReplicasOnceInstalled starts two replicas in the background as soon as there is a Deployment and a certificate.
func (u user) runReplicasOnceInstalled() {
	u.t.Helper()
	ctx := context.WithoutCancel(u.t.Context())
	installed, err := u.World.Plane.Client.Watch(ctx, &appsv1.DeploymentList{},
		client.InNamespace(controlplane.Namespace))
	require.NoError(u.t, err)
	go func() {
		<-installed.ResultChan()
		installed.Stop()
		for _, name := range []string{"replica-0", "replica-1"} {
			if err := u.World.AddReplica(ctx, name+"-"+strconv.Itoa(int(serial.Add(1))),
				managerFlags...); err != nil {
				u.t.Error(err)
			}
		}
	}()
}

// stopReplicas stops the replicas, which are processes and don't end with their Deployment. Call it before you
// uninstall: once the ServiceAccount is gone, the leader can't renew its Lease and exits with an error.
func (u user) stopReplicas() {
	u.t.Helper()
	for _, replica := range u.World.Replicas {
		require.NoError(u.t, replica.Stop())
	}
	u.World.Replicas = nil
}

func (u user) manager() *appsv1.Deployment {
	u.t.Helper()
	d := &appsv1.Deployment{}
	require.NoError(u.t,
		u.World.Plane.Client.Get(u.t.Context(),
			client.ObjectKey{Namespace: controlplane.Namespace, Name: "rook-clusterset"}, d))
	return d
}

func (c *cluster) webhooks() *admissionregistrationv1.MutatingWebhookConfiguration {
	c.t.Helper()
	return get(c, "rook-clusterset", &admissionregistrationv1.MutatingWebhookConfiguration{})
}

// deletion returns a function that waits until an object of the list is deleted, and returns the revision at which it
// was.
func (u user) deletion(list client.ObjectList, options ...client.ListOption) (revision func() uint64) {
	u.t.Helper()
	events, err := u.World.Plane.Client.Watch(context.WithoutCancel(u.t.Context()), list, options...)
	require.NoError(u.t, err)
	return func() uint64 {
		defer events.Stop()
		for event := range events.ResultChan() {
			if event.Type == watch.Deleted {
				revision, err := strconv.ParseUint(event.Object.(client.Object).GetResourceVersion(), 10, 64)
				require.NoError(u.t, err)
				return revision
			}
		}
		require.Fail(u.t, "nothing was deleted")
		return 0
	}
}

// requireUninstalled waits until the namespace of rook-clusterset is gone. The daemons keep their exports, the mons
// their addresses, and Rook writes the OSDs without global IPs.
func (u user) requireUninstalled() {
	u.t.Helper()
	u.waitUntil("the namespace is gone", func() bool {
		return apierrors.IsNotFound(u.World.Plane.Client.Get(u.t.Context(),
			client.ObjectKey{Name: controlplane.Namespace}, &corev1.Namespace{}))
	})
	require.Len(u.t, u.exports(), 6)
	u.reconcile()
	require.True(u.t, u.monsAtGlobalIPs(3))
	u.waitUntil("Rook has restarted the OSDs without global IPs", func() bool { return u.osdsAtClusterIPs(3) })
}

var metric = regexp.MustCompile(`(?m)^# TYPE (rook_clusterset_\w+) `)

// requireDocumentedMetrics asserts that the reference has each metric of the replicas.
func (u user) requireDocumentedMetrics() {
	u.t.Helper()
	reference, err := os.ReadFile(filepath.Join(u.root, "docs", "reference", "commands.md"))
	require.NoError(u.t, err)
	names := metric.FindAllStringSubmatch(u.metrics(), -1)
	require.NotEmpty(u.t, names)
	for _, name := range names {
		require.Contains(u.t, string(reference), "`"+name[1]+"`")
	}
}
