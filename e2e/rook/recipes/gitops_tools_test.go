package recipes_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/cgi"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// gitOpsVariable has the path of a directory with the programs of Flux and Argo CD, and with their CRDs.
const gitOpsVariable = "GITOPS"

// gitAddress is where each cluster finds the Git repositories, in the network namespace of its node.
const gitAddress = "127.0.0.1:8418"

// gitOpsTool is Flux or Argo CD. Its controllers run as processes on the node of each cluster.
type gitOpsTool struct {
	// name is that of the example's directory with the entry points, and namespace has the tool's objects.
	name, namespace string
	// start starts the controllers, and returns those that write to the cluster.
	start func(t rig.Terminal, c *rig.Cluster) []*process.Process
	// refresh are the arguments of kubectl that make the tool look at Git and the cluster now.
	refresh string
	// list are the arguments that print a line for each of its objects, which ends in settled if all is well.
	list, settled string
	// application is a format for the object that deploys a directory, given their common name and the site.
	application string
	// release is a format for the object that installs one of Rook's charts, given its name and its values as JSON.
	release string
}

var flux = gitOpsTool{
	name: "flux", namespace: "flux-system", start: startFlux,
	refresh: "annotate gitrepositories,kustomizations,helmreleases --all --overwrite " +
		"reconcile.fluxcd.io/requestedAt=$(date +%s%N)",
	list: `get kustomizations,helmreleases -o jsonpath='{range .items[*]}{.metadata.name} ` +
		`{.status.conditions[?(@.type=="Ready")].message} {.status.conditions[?(@.type=="Ready")].status}{"\n"}{end}'`,
	settled: " True",
	application: `
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: %[1]s, namespace: flux-system}
spec:
  sourceRef: {kind: GitRepository, name: clusters}
  path: ./cases/%[1]s/%[2]s
  targetNamespace: %[1]s
  interval: 20s
  prune: true
  force: true
`,
	release: `
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: rook, namespace: flux-system}
spec: {url: "http://` + gitAddress + `/rook.git", ref: {branch: main}, interval: 1h}
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: %[1]s, namespace: flux-system}
spec:
  chart: {spec: {sourceRef: {kind: GitRepository, name: rook}, chart: ./%[1]s}}
  releaseName: %[1]s
  targetNamespace: rook-ceph
  interval: 10m
  timeout: 20m
  driftDetection: {mode: enabled}
  values: %[2]s
`,
}

var argoCD = gitOpsTool{
	name: "argocd", namespace: "argocd", start: startArgoCD,
	refresh: "annotate applications --all --overwrite argocd.argoproj.io/refresh=normal",
	list: `get applications -o jsonpath='{range .items[*]}{.metadata.name} {.status.conditions[*].message} ` +
		`{.status.operationState.message} {.status.sync.status} {.status.health.status}{"\n"}{end}'`,
	settled: " Synced Healthy",
	application: `
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: %[1]s, namespace: argocd}
spec:
  project: default
  source: {repoURL: "http://` + gitAddress + `/clusters.git", targetRevision: main, path: cases/%[1]s/%[2]s}
  destination: {server: "https://kubernetes.default.svc", namespace: %[1]s}
  syncPolicy: {automated: {prune: true, selfHeal: true}}
`,
	release: `
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: %[1]s, namespace: argocd}
spec:
  project: default
  source:
    repoURL: "http://` + gitAddress + `/rook.git"
    targetRevision: main
    path: %[1]s
    helm: {valuesObject: %[2]s}
  destination: {server: "https://kubernetes.default.svc", namespace: rook-ceph}
  # The CRDs of the CSI operator are too large for a client-side apply.
  syncPolicy: {automated: {prune: true, selfHeal: true}, retry: {limit: -1}, syncOptions: [ServerSideApply=true]}
`,
}

func gitOpsInput(name string) string { return filepath.Join(os.Getenv(gitOpsVariable), name) }

// startController runs one of the programs with a kubeconfig whose namespace is that of the tool.
func startController(
	t rig.Terminal, c *rig.Cluster, namespace, name string, env []string, command ...string,
) *process.Process {
	kubeconfig := filepath.Join(c.Dir, namespace+".kubeconfig")
	if _, err := os.Stat(kubeconfig); err != nil {
		t.Run(fmt.Sprintf("cp %s %s; kubectl --kubeconfig %[2]s config set-context --current --namespace %s",
			c.API.Kubeconfig, kubeconfig, namespace))
	}
	temporary := filepath.Join(c.Dir, name)
	require.NoError(t.T, os.MkdirAll(temporary, 0o700))
	env = append(env, "KUBECONFIG="+kubeconfig, "TMPDIR="+temporary)
	return rig.Need(c.Node.StartProcess(name, env, append([]string{gitOpsInput(command[0])}, command[1:]...)...))(t.T)
}

func startFlux(t rig.Terminal, c *rig.Cluster) []*process.Process {
	start := func(name string, args ...string) *process.Process {
		command := append([]string{name, "--metrics-addr=0", "--health-addr=0"}, args...)
		return startController(t, c, "flux-system", name, []string{"RUNTIME_NAMESPACE=flux-system"}, command...)
	}
	start("source-controller", "--storage-path="+filepath.Join(c.Dir, "source-controller"),
		"--storage-addr=127.0.0.1:8419", "--storage-adv-addr=127.0.0.1:8419")
	return []*process.Process{start("kustomize-controller"), start("helm-controller")}
}

// argoRepoServer is where Argo CD's repo server listens, in the network namespace of each node.
const argoRepoServer = "127.0.0.1:8081"

// argoSettings are the objects without which Argo CD's controller doesn't start, or doesn't sync.
const argoSettings = `
apiVersion: v1
kind: ConfigMap
metadata: {name: argocd-cm, labels: {app.kubernetes.io/part-of: argocd}}
---
apiVersion: v1
kind: Secret
metadata: {name: argocd-secret, labels: {app.kubernetes.io/part-of: argocd}}
stringData: {server.secretkey: only-for-this-test}
---
apiVersion: argoproj.io/v1alpha1
kind: AppProject
metadata: {name: default}
spec:
  sourceRepos: ["*"]
  destinations: [{server: "*", namespace: "*"}]
  clusterResourceWhitelist: [{group: "*", kind: "*"}]
`

func startArgoCD(t rig.Terminal, c *rig.Cluster) []*process.Process {
	const redis = "--redis=127.0.0.1:6379"
	rig.Need(c.API.Kubectl(t.Ctx, []byte(argoSettings), "-n", "argocd", "apply", "-f", "-"))(t.T)
	start := func(name string, args ...string) *process.Process {
		return startController(t, c, "argocd", name, []string{
			"ARGOCD_BINARY_NAME=" + name, "ARGOCD_FAKE_IN_CLUSTER=true", "ARGOCD_GPG_ENABLED=false",
			// The repo server runs helm, kustomize, git and a script of Argo CD.
			"PATH=" + t.Dir + ":" + gitOpsInput("") + ":" + os.Getenv("PATH"),
		}, append([]string{"argocd", redis}, args...)...)
	}
	startController(t, c, "argocd", "redis", nil, "redis-server", "--bind", "127.0.0.1", "--save", "")
	// The client CA has a default, which the repo server of Argo CD 3.5 refuses without TLS.
	repoServer := start("argocd-repo-server", "--address=127.0.0.1", "--metrics-address=127.0.0.1",
		"--disable-tls", "--client-ca-path=")
	require.NoError(t.T, rig.Until(t.Ctx, func() error {
		require.NoError(t.T, repoServer.Ended())
		return c.Node.InNetNS(func() error {
			connection, err := (&net.Dialer{}).DialContext(t.Ctx, "tcp", argoRepoServer)
			if err != nil {
				return err
			}
			return connection.Close()
		})
	}))
	return []*process.Process{
		start("argocd-application-controller", "--repo-server="+argoRepoServer, "--repo-server-plaintext"),
	}
}

// serveGit serves the bare repositories in a directory to the controllers of a cluster, until the context ends.
func serveGit(ctx context.Context, st rig.T, c *rig.Cluster, directory string) {
	var listener net.Listener
	require.NoError(st, c.Node.InNetNS(func() (err error) {
		listener, err = (&net.ListenConfig{}).Listen(ctx, "tcp", gitAddress)
		return err
	}))
	server := &http.Server{ReadHeaderTimeout: time.Minute, Handler: &cgi.Handler{
		Path: rig.Need(exec.LookPath("git"))(st), Args: []string{"http-backend"},
		Env: []string{"GIT_PROJECT_ROOT=" + directory, "GIT_HTTP_EXPORT_ALL=1"},
	}}
	context.AfterFunc(ctx, func() { _ = server.Close() })
	go func() { _ = server.Serve(listener) }()
}

func (tool gitOpsTool) script(context, arguments string) string {
	return "kubectl --context " + context + " -n " + tool.namespace + " " + arguments
}

// sync makes the tool of each cluster fetch the latest commit, instead of waiting for its interval.
func (tool gitOpsTool) sync(t rig.Terminal, contexts ...string) {
	for _, context := range contexts {
		t.Run(tool.script(context, tool.refresh))
	}
}

// unsettled returns a line for each object of the tool that isn't ready, or has drifted.
func (tool gitOpsTool) unsettled(t rig.Terminal, context string) (lines []string) {
	for line := range strings.Lines(t.Run(tool.script(context, tool.list))) {
		if !strings.HasSuffix(strings.TrimSpace(line), tool.settled) {
			lines = append(lines, line)
		}
	}
	return lines
}

// waitUntilSettled waits until the tool reports success for everything, in both clusters.
func (tool gitOpsTool) waitUntilSettled(t rig.Terminal) {
	for _, context := range []string{"east", "west"} {
		require.NoError(t.T, rig.Until(t.Ctx, func() error {
			if lines := tool.unsettled(t, context); len(lines) > 0 {
				time.Sleep(5 * time.Second)
				return fmt.Errorf("%s in %s reports: %s", tool.name, context, lines)
			}
			return nil
		}))
	}
}

// waitForError waits until the tool reports an error with this text.
func (tool gitOpsTool) waitForError(t rig.Terminal, context, text string) {
	require.NoError(t.T, rig.Until(t.Ctx, func() error {
		time.Sleep(2 * time.Second)
		if lines := strings.Join(tool.unsettled(t, context), ""); !strings.Contains(lines, text) {
			return fmt.Errorf("%s in %s doesn't report %q, but: %s", tool.name, context, text, lines)
		}
		return nil
	}))
}
