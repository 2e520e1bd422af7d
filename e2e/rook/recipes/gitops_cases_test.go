package recipes_test

import (
	"context"
	_ "embed"
	"fmt"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// The steps in this file are for repositories that are less careful than the example.

// claimOfClass takes the name of a StorageClass. The PVC has no annotation that keeps a tool from deleting it.
const claimOfClass = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {storageClassName: %s, accessModes: [ReadWriteOnce], resources: {requests: {storage: 64Mi}}}
`

// placeholder keeps a directory from being empty, which Argo CD wouldn't prune.
const placeholder = "{apiVersion: v1, kind: ConfigMap, metadata: {name: placeholder}}"

// newCase creates a protected namespace in both clusters, and the StorageClass "immediate".
func newCase(t rig.Terminal, name string) (east, west app) {
	t.Run(`for c in east west; do
		kubectl --context $c create namespace ` + name + `
		kubectl --context $c label namespace ` + name + ` rook-clusterset.io/protect=true
		sed '/volumeBindingMode/d; s/name: mirrored/name: immediate/' infrastructure/storage-class.yaml |
			kubectl --context $c apply -f -
	done`)
	return app{t, "east", name}, app{t, "west", name}
}

// declare writes the manifests of an application for its site.
func (a app) declare(replicas int) {
	directory := "cases/" + a.name + "/" + a.context + "/"
	adapt := strings.NewReplacer("my-app", a.name, "replicas: 1", fmt.Sprint("replicas: ", replicas))
	a.terminal.Write(directory+"app.yaml", adapt.Replace(myApp))
	a.terminal.Write(directory+"pvc.yaml", fmt.Sprintf(claimOfClass, "immediate"))
}

// deployCase commits the directories of an application, and points the tool of each cluster at its own.
func (g *gitOpsRecipe) deployCase(t rig.Terminal, name string) {
	for _, c := range g.Clusters() {
		t.Write("cases/"+name+"/"+c.ID+"/placeholder.yaml", placeholder)
	}
	g.commit(t, "Add "+name)
	for _, c := range g.Clusters() {
		rig.Need(c.API.Kubectl(t.Ctx, fmt.Appendf(nil, g.tool.application, name, c.ID), "apply", "-f", "-"))(t.T)
	}
	g.tool.sync(t, "east", "west")
}

// volumes returns the names of the PVs that are or were bound in the application's namespace.
func (a app) volumes() []string {
	return strings.Fields(a.kubectl(`get pv -o jsonpath='{.items[?(@.spec.claimRef.namespace=="` + a.name +
		`")].metadata.name}'`))
}

func (g *gitOpsRecipe) adoptUnlisted(ctx context.Context, st rig.T) {
	t := g.inRepository(ctx, st)
	east, west := newCase(t, "unlisted")
	east.declare(1)
	g.deployCase(t, "unlisted")
	files := east.write("first")
	waitUntilProtected(t, "-n unlisted")
	const uid = "get pvc/data -o jsonpath={.metadata.uid}"
	standby := west.kubectl(uid)

	// This commit also prunes the PVC in east.
	t.Run("rm cases/unlisted/east/{app,pvc}.yaml")
	g.commit(t, "Remove the application from east")
	east.waitUntilStopped()
	west.declare(0)
	g.commit(t, "Add the application to west")
	t.Eventually(west.script("get pvc/data -o yaml | grep -E 'toolkit.fluxcd.io/name:|tracking-id:'"))
	require.Equal(st, standby, west.kubectl(uid), "the tool has adopted the standby PVC")

	// The agent doesn't create the PVC of a released volume again, so only the policy keeps the tool from doing so.
	t.Eventually(west.script("get pv/" + west.volume() + " -o yaml | grep rook-clusterset.io/released:"))
	west.kubectl("delete pvc/data")
	g.tool.sync(t, "west")
	g.tool.waitForError(t, "west", "an empty volume in place of its mirrored copy")
	st.Notef("%s", t.Run("kubectl rook-clusterset volume failover east west -n unlisted --all --released=move"))
	west.declare(1)
	g.commit(t, "Start the application in west")
	require.Equal(st, files, west.files())
	require.Len(st, west.volumes(), 1)
	west.declare(0)
	g.commit(t, "Stop the application in west")
}

func (g *gitOpsRecipe) rebindShadowed(ctx context.Context, st rig.T) {
	t := g.inRepository(ctx, st)
	inWest := scrapeAgent(g.West, g.Terminal(ctx, st))
	const alert = `ALERTS{alertname="VolumeShadowedByNewPVC", namespace="shadowed"}`
	const status = "kubectl rook-clusterset volume status east west -n shadowed"
	rebind := []rig.Edit{{Pattern: "shop data", Text: "shadowed data --yes"}}
	requireShadowed := func(text string) {
		inWest.WaitFor(strings.Replace(alert, "}", `, alertstate="firing"}`, 1))
		_, err := t.Try(status)
		require.Error(st, err)
		st.Notef("%v", err)
		for _, want := range []string{text, "volume rebind for this PVC in"} {
			require.Contains(st, rig.OneLine(err.Error()), want)
		}
		require.NotContains(st, err.Error(), "prune")
		require.NotRegexp(st, `(?m)^data .* protected `, strings.ReplaceAll(err.Error(), "unprotected", ""))
	}

	// One commit adds the PVC to both clusters, and each provisions a volume.
	east, west := newCase(t, "shadowed")
	east.declare(1)
	west.declare(0)
	g.deployCase(t, "shadowed")
	files := east.write("first")
	requireShadowed("the PVC in west has a volume of its own")
	own := west.volume()
	st.Notef("%s", t.RunPages("gitops-rebind", rebind...))
	require.Equal(st, east.volume(), west.volume())
	require.Contains(st, west.volumes(), own)
	waitUntilProtected(t, "-n shadowed")
	inWest.WaitFor("absent(" + alert + ")")
	require.NotContains(st, east.volumes(), own, "the empty volume isn't mirrored")
	west.kubectl("patch pv/" + own + ` -p '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}'`)
	west.kubectl("wait --for=delete pv/" + own + " --timeout=5m")
	require.Equal(st, []string{east.volume()}, west.volumes())

	// After a forced failover, the PVC is replaced before the application has started.
	t.Run("kubectl rook-clusterset volume protect east west -n shadowed data")
	t.Run("kubectl rook-clusterset volume failover gone west -n shadowed data --force --yes")
	t.Eventually("list=$(kubectl --context west -n rook-ceph get standbyclaims -o yaml)\n" +
		`[[ $list != *" shadowed/data: "* ]]`)
	west.kubectl("delete pvc/data")
	east.declare(0)
	west.declare(1)
	g.commit(t, "Move the application to west")
	require.NotEqual(st, files, west.write("on-the-empty-volume"))
	second := west.volume()
	requireShadowed("a new PVC in west shadows the mirrored volume")

	// The command waits until the user has deleted the pod.
	t.Run("(until " + west.script("get pvc/data -o yaml") + " | grep deletionTimestamp; do sleep 1; done; " +
		west.script("delete pods --all") + ") >/dev/null 2>&1 &")
	st.Notef("%s", t.RunPages("gitops-rebind", rebind...))
	require.Equal(st, files, west.files())
	require.Equal(st, "Retain", west.kubectl("get pv/"+second+" -o jsonpath={.spec.persistentVolumeReclaimPolicy}"))
	west.declare(0)
	g.commit(t, "Stop the application in west")
}

// retryingRelease uninstalls its chart after each attempt that times out.
const retryingRelease = `
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: retries, namespace: flux-system}
spec:
  chart: {spec: {sourceRef: {kind: GitRepository, name: clusters}, chart: ./cases/retries/chart}}
  releaseName: retries
  targetNamespace: retries
  interval: 10m
  timeout: %s
  install: {remediation: {retries: 3}}
`

func (g *gitOpsRecipe) retryRelease(ctx context.Context, st rig.T) {
	t := g.inRepository(ctx, st)
	east, west := newCase(t, "retries")
	t.Write("cases/retries/chart/Chart.yaml", "{apiVersion: v2, name: retries, version: 0.1.0}")
	t.Write("cases/retries/chart/templates/app.yaml", strings.ReplaceAll(myApp, "my-app", "retries"))
	t.Write("cases/retries/chart/templates/pvc.yaml", fmt.Sprintf(claimOfClass, "immediate"))
	g.commit(t, "Add a chart")
	release := func(c *rig.Cluster, timeout string) {
		rig.Need(c.API.Kubectl(ctx, fmt.Appendf(nil, retryingRelease, timeout), "apply", "-f", "-"))(st)
	}
	release(g.East, "10m")
	files := east.write("first")
	waitUntilProtected(t, "-n retries")

	release(g.West, "30s")
	t.Eventually(g.tool.script("west", "get helmrelease/retries -o yaml | grep RetriesExceeded"))
	st.Notef("%s", t.Run(g.tool.script("west", "events --for helmrelease/retries")))
	require.Equal(st, []string{east.volume()}, west.volumes())

	t.Run(g.tool.script("east", "delete helmrelease/retries"))
	east.waitUntilStopped()
	t.Run("kubectl rook-clusterset volume failover east west -n retries --all --released=move")
	// A change of the spec resets the count of retries.
	release(g.West, "10m")
	require.Equal(st, files, west.files())
}

// forcedNamespace takes the value of an annotation.
const forcedNamespace = `
apiVersion: v1
kind: Namespace
metadata: {name: forced, annotations: {rook-clusterset.io/snapshot-interval: %s}}
`

func (g *gitOpsRecipe) forceWrongValue(ctx context.Context, st rig.T) {
	t := g.inRepository(ctx, st)
	const file, get = "cases/forced/west/namespace.yaml", "kubectl --context west get namespace forced -o "
	t.Write(file, fmt.Sprintf(forcedNamespace, "5m"))
	g.deployCase(t, "forced")
	t.Eventually(get + "name")
	before := t.Run(get + "jsonpath='{.metadata.uid} {.status.phase}'")

	t.Write(file, fmt.Sprintf(forcedNamespace, "30s"))
	g.commit(t, "Shorten the interval")
	g.tool.waitForError(t, "west", "must be a number of minutes")
	_, err := t.Try("kubectl --context west apply --force -f " + file)
	require.ErrorContains(st, err, "must be a number of minutes")
	require.Equal(st, before, t.Run(get+"jsonpath='{.metadata.uid} {.status.phase}'"))

	// Flux also tries to remove a label that was set with kubectl.
	t.Run("kubectl --context west label namespace forced rook-clusterset.io/migrate=false")
	t.Write(file, fmt.Sprintf(forcedNamespace, "10m"))
	g.commit(t, "Correct the interval")
	g.tool.waitForError(t, "west", "rook-clusterset.io/migrate")
	require.Contains(st, t.Run(get+"jsonpath={.metadata.labels}"), `"rook-clusterset.io/migrate":"false"`)
}

// plainManifests applies a directory with all plain manifests, with variable substitution.
const plainManifests = `
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: plain, namespace: flux-system}
spec: {url: "http://` + gitAddress + `/rook-clusterset.git", ref: {branch: main}, interval: 1m}
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: plain, namespace: flux-system}
spec:
  sourceRef: {kind: GitRepository, name: plain}
  path: ./site
  interval: 10m
  retryInterval: 10s
  prune: true
  deletionPolicy: WaitForTermination
  postBuild: {substitute: {CLUSTER: east}}
`

func (g *gitOpsRecipe) substituteVariables(ctx context.Context, st rig.T) {
	t := g.Terminal(ctx, st)
	t.Run("cd product; mkdir site; cp manifests/*.yaml site/; rm site/kustomization.yaml; git add site; " +
		"git commit -m 'Add the manifests'; git push")
	t.Write("plain.yaml", plainManifests)
	t.Write("kinds.yaml", fmt.Sprintf(monitoringKind, "ServiceMonitor", "servicemonitors")+"---"+
		fmt.Sprintf(monitoringKind, "PrometheusRule", "prometheusrules"))
	t.Run("kubectl --context east apply -f kinds.yaml -f plain.yaml")
	t.Run(g.tool.script("east", "wait kustomization/plain --for=condition=Ready "+sites.UntilHang))
	require.NoError(st, g.East.WaitForRollout(ctx, "rook-clusterset", "deployment/rook-clusterset"))
	for _, object := range []string{
		"-n rook-clusterset configmap/rook-clusterset-dashboard",
		"-n rook-ceph configmap/rook-clusterset-agent-dashboard",
	} {
		require.Contains(st, t.Run("kubectl --context east get "+object+" -o jsonpath={.data}"), "${datasource}")
	}
	require.Contains(st, t.Run("kubectl --context east get mutatingadmissionpolicy/rook-clusterset-move-mon -o "+
		"jsonpath={.spec}"), "${others:+,}")
	t.Run(g.tool.script("east", "delete kustomization/plain --wait=false"))
	t.Eventually(`left=$(` + g.tool.script("east", "get kustomizations -o name") + `); test -z "$left"`)
}

// monitoringKind takes a kind of the Prometheus operator and its plural. The test reads these objects itself.
const monitoringKind = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: %[2]s.monitoring.coreos.com}
spec:
  group: monitoring.coreos.com
  names: {kind: %[1]s, plural: %[2]s}
  scope: Namespaced
  versions:
    - name: v1
      served: true
      storage: true
      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
`

//go:embed testdata/my-app.yaml
var myApp string
