package recipes_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/prometheus"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// gitOpsRecipe takes examples/gitops through docs/set-up/gitops.md with one tool.
type gitOpsRecipe struct {
	*recipe

	tool gitOpsTool
	// controllers are those of east that write to the cluster.
	controllers []*process.Process
	// files has the checksums that each application should find, by its name.
	files map[string]string
}

// exampleApps are the namespaces and the Deployments of the example.
var exampleApps = []string{"shop", "blog"}

func (tool gitOpsTool) steps(p *recipe) []rig.Step {
	g := &gitOpsRecipe{recipe: p, tool: tool, files: map[string]string{}}
	steps := []rig.Step{
		rig.NewStep("clusters", "two clusters have routes, cert-manager and the tool", g.startClusters),
		rig.NewStep("rook", "the tool installs Rook's operator from its Helm chart", g.installOperator),
	}
	if tool.name == flux.name {
		steps = append(steps, rig.NewStep("substitution",
			"the plain manifests survive Flux's substitution of variables", g.substituteVariables))
	}
	steps = append(steps,
		rig.NewStep("install", "the tool installs the example and Rook's cluster chart, and Ceph gets global IPs",
			g.install),
		rig.NewStep("csi", "each cluster gets a guest, and the CSI driver from its chart", g.installDriver),
		rig.NewStep("protect", "west's PVCs are bound to the copies, and the tool has nothing left to do", g.protect),
		rig.NewStep("settings", "the Namespace keeps a setting that a commit removes", g.removeSetting),
		rig.NewStep("failover", "the applications move to west and back, with their files", g.failOverAndBack),
		rig.NewStep("disaster", "the applications start in west while east is cut off", g.force),
		rig.NewStep("return", "east's tool restarts the applications, which status and an alert report", g.returnEast),
		rig.NewStep("unlisted", "a standby PVC that west's Git doesn't list survives, and is adopted", g.adoptUnlisted),
		rig.NewStep("shadowed", "rebind brings a shadowed volume back while the tool recreates its PVC",
			g.rebindShadowed))
	if tool.name == flux.name {
		steps = append(steps,
			rig.NewStep("retries", "a HelmRelease that retries in west doesn't get an empty volume", g.retryRelease),
			rig.NewStep("force", "a refused value doesn't make a forced apply delete the namespace", g.forceWrongValue))
	}
	return steps
}

// inRepository returns a terminal in the clone of the example.
func (g *gitOpsRecipe) inRepository(ctx context.Context, st rig.T) rig.Terminal {
	t := g.Terminal(ctx, st)
	t.Dir = filepath.Join(t.Dir, "clusters")
	return t
}

// createRepositories puts the example, our manifests and Rook's charts into Git. It only replaces the URLs and the
// registry, as a user has to.
const createRepositories = `
git config --global user.name Admin
git config --global user.email admin@example.com
git config --global init.defaultBranch main
git config --global push.default current
find clusters -name '*.yaml' -exec sed -i -e 's|registry.example/|ghcr.io/rook-clusterset/|' \
  -e 's|https://git.example/|http://` + gitAddress + `/|' \
  -e 's|https://github.com/rook-clusterset/|http://` + gitAddress + `/|' {} +
mkdir product
cp -r manifests product/
for clone in clusters:clusters product:rook-clusterset charts:rook; do
  origin=$PWD/git/${clone#*:}.git
  git init --bare $origin
  (cd ${clone%:*}; git init; git remote add origin $origin; git add .; git commit -m Begin; git push)
done`

func (g *gitOpsRecipe) startClusters(ctx context.Context, st rig.T) {
	g.StartEmptySites(ctx, st)
	t := g.Terminal(ctx, st)
	require.NoError(st, os.CopyFS(filepath.Join(t.Dir, "clusters"), os.DirFS(rig.ModuleRoot()+"/examples/gitops")))
	t.Run("cp -rL " + gitOpsInput("charts") + " charts")
	t.Run(createRepositories)
	for _, c := range g.Clusters() {
		require.NoError(st, c.Node.TagImage(ctx, node.CephImage, "quay.io/ceph/ceph:v20.2.4"))
		// The tool creates the applications' pods before the guest exists.
		rig.Need(c.API.Kubectl(ctx, sites.PodsOnTheGuest, "apply", "-f", "-"))(st)
		serveGit(ctx, st, c, filepath.Join(t.Dir, "git"))
		t.Run(fmt.Sprintf(`k="kubectl --context %s"; $k create namespace %s; $k apply --server-side -f %s`,
			c.ID, g.tool.namespace, gitOpsInput("crds")))
		require.NoError(st, c.API.WaitForCRDs(ctx))
		if controllers := g.tool.start(t, c); c == g.East {
			g.controllers = controllers
		}
	}
}

// commit pushes all changes, and lets both clusters fetch them.
func (g *gitOpsRecipe) commit(t rig.Terminal, message string) {
	t.Run("git add --all; git commit -m '" + message + "'; git push")
	g.tool.sync(t, "east", "west")
}

func (g *gitOpsRecipe) install(ctx context.Context, st rig.T) {
	t := g.inRepository(ctx, st)
	// The example is for a Ceph cluster that already runs. Here, its pool has to wait until there are three hosts.
	t.Run("git rm --cached infrastructure/pool.yaml; git commit -m 'Wait for Ceph'; git push")
	const class = "infrastructure/storage-class.yaml"
	t.Write(class, withChartParameters(st, t.Read(class)))
	t.Run("git commit -am \"Add the parameters of Rook's chart\"; git push")
	if g.tool.name == flux.name {
		t.RunPages("gitops-flux")
	} else {
		t.RunPages("gitops-argocd")
	}
	for _, c := range g.Clusters() {
		t.Eventually("kubectl --context " + c.ID + " -n rook-clusterset rollout status deployment/rook-clusterset")
		t.Eventually("kubectl --context " + c.ID + " get namespace -l rook-clusterset.io/enabled=true | grep rook-ceph")
	}
	g.EastCeph, g.WestCeph = sites.NewRookCluster(ctx, st, g.East, 3), sites.NewRookCluster(ctx, st, g.West, 3)
	all := []*rig.CephCluster{g.EastCeph, g.WestCeph}
	for _, c := range all {
		g.installChart(ctx, st, c.Cluster, "rook-ceph-cluster", clusterValues(ctx, st, c))
	}
	for _, c := range all {
		sites.WaitForCreation(ctx, st, c)
		muteKeyWarnings(ctx, st, c)
		sites.SpreadOverThreeHosts(ctx, st, c)
		c.CheckAddresses(ctx, st)
	}
	g.commit(t, "Add the pool")
}

// app is an application with one Deployment, which has the name of its namespace.
type app struct {
	terminal      rig.Terminal
	context, name string
}

func (a app) script(arguments string) string {
	return "kubectl --context " + a.context + " -n " + a.name + " " + arguments
}

func (a app) kubectl(arguments string) string { return a.terminal.Run(a.script(arguments)) }

func (a app) waitUntilRunning() {
	a.terminal.Eventually(a.script("get deployment/" + a.name + " -o jsonpath={.status.readyReplicas} | grep 1"))
	a.terminal.Eventually(a.script("exec deployment/" + a.name + " -- true"))
}

func (a app) waitUntilStopped() {
	a.terminal.Eventually(`pods=$(` + a.script("get pods -o name") + `); test -z "$pods"`)
}

func (a app) files() string {
	a.waitUntilRunning()
	return a.kubectl("exec deployment/" + a.name + " -- sh -ec '" + checksums + "'")
}

// write adds a file with random data, and returns the checksums of all files.
func (a app) write(name string) string {
	a.waitUntilRunning()
	a.kubectl("exec deployment/" + a.name + " -- sh -ec 'head -c 65536 /dev/urandom >/data/" + name + "; sync'")
	files := a.files()
	require.Contains(a.terminal.T, files, "/data/"+name)
	return files
}

func (a app) volume() string { return a.kubectl("get pvc/data -o jsonpath={.spec.volumeName}") }

// checkAndWrite asserts that a pod of each application reads the right files, and lets it write another one.
func (g *gitOpsRecipe) checkAndWrite(t rig.Terminal, context, file string) {
	for _, name := range exampleApps {
		a := app{t, context, name}
		require.Equal(t.T, g.files[name], a.files(), "the files of %s in %s", name, context)
		t.T.Notef("%s in %s has read %d files with the right checksums", name, context,
			strings.Count(g.files[name], "\n"))
		g.files[name] = a.write(file)
	}
}

func (g *gitOpsRecipe) protect(ctx context.Context, st rig.T) {
	t := g.inRepository(ctx, st)
	for _, c := range []*rig.CephCluster{g.EastCeph, g.WestCeph} {
		require.NoError(st, c.WaitForRollout(ctx, c.Namespace, "deployment/rook-clusterset-agent"))
		prometheus.ExposeAgent(t, c.ID)
	}
	st.Notef("%s", t.RunPages("gitops-connect"))
	g.checkAndWrite(t, "east", "first")
	waitUntilProtected(t, "-A")
	status := t.RunPages("gitops-status")
	st.Notef("%s", status)
	require.NotRegexp(st, anyWarning, status)
	g.tool.sync(t, "east", "west")
	g.tool.waitUntilSettled(t)

	// An object that the tool finds to have drifted is written again at each reconcile.
	const versions = "kubectl --context east get deployments -A -l app.kubernetes.io/version " +
		"-o jsonpath='{.items[*].metadata.generation}'"
	before := t.Run(versions)
	g.tool.sync(t, "east", "west")
	time.Sleep(20 * time.Second)
	g.tool.waitUntilSettled(t)
	require.Equal(st, before, t.Run(versions))
	require.NotEmpty(st, g.EastCeph.Kubectl(ctx, st, "get", "cephblockpool/mirrored", "-o",
		"jsonpath={.spec.mirroring.peers.secretNames}"), "the tool keeps what connect has written")
}

func waitUntilProtected(t rig.Terminal, selection string) {
	t.Eventually("sleep 5; kubectl rook-clusterset volume status east west " + selection)
}

// removeSetting leaves a commit that the policy refuses, so that the failovers have to work in spite of it.
func (g *gitOpsRecipe) removeSetting(ctx context.Context, st rig.T) {
	t := g.inRepository(ctx, st)
	t.Run(`sed -i '/migrate:/s/false/true/' sites/west/rook-namespace/namespace.yaml
		sed -i '/migrate:/d' sites/east/rook-namespace/namespace.yaml`)
	g.commit(t, "Migrate")
	const migrate = `get namespace rook-ceph -o jsonpath='{.metadata.labels.rook-clusterset\.io/migrate}'`
	t.Eventually("kubectl --context west " + migrate + " | grep true")
	g.tool.waitForError(t, "east", "rook-clusterset.io/migrate")
	st.Notef("%s", g.tool.unsettled(t, "east"))
	require.Equal(st, "false", t.Run("kubectl --context east "+migrate))

	// An urgent change survives, although the tool's own objects come from Git too.
	inWest := rig.Edit{Pattern: "kubectl", Text: "kubectl --context west"}
	if g.tool.name == flux.name {
		t.RunPages("suspend-flux", inWest)
	} else {
		t.RunPages("suspend-argocd", inWest)
	}
	t.Run("kubectl --context west label namespace rook-ceph --overwrite rook-clusterset.io/migrate=false")
	for range 3 {
		g.tool.sync(t, "west")
		time.Sleep(10 * time.Second)
	}
	require.Equal(st, "false", t.Run("kubectl --context west "+migrate))
}

// move runs the planned failover of the page.
func (g *gitOpsRecipe) move(t rig.Terminal, from, to string) {
	t.RunPages("gitops-stop", rig.Edit{Pattern: "east", Text: from})
	g.tool.sync(t, from)
	direction := rig.Edit{Pattern: "east west", Text: from + " " + to}
	t.T.Notef("%s", t.RunPages("gitops-failover", withoutTerminal, direction))
	t.RunPages("gitops-start", rig.Edit{Pattern: "west", Text: to})
	g.tool.sync(t, to)
}

func (g *gitOpsRecipe) failOverAndBack(ctx context.Context, st rig.T) {
	t := g.inRepository(ctx, st)
	g.move(t, "east", "west")
	g.checkAndWrite(t, "west", "after-the-failover")
	g.move(t, "west", "east")
	g.checkAndWrite(t, "east", "after-the-failback")
}

// signalEast stops or continues the controllers of east.
func (g *gitOpsRecipe) signalEast(st rig.T, signal syscall.Signal) {
	for _, controller := range g.controllers {
		require.NoError(st, syscall.Kill(controller.PID(), signal))
	}
}

func (g *gitOpsRecipe) force(ctx context.Context, st rig.T) {
	t := g.inRepository(ctx, st)
	// This waits for a new snapshot, so the copies have all files.
	t.Run("kubectl rook-clusterset volume protect east west -A")
	t.On(g.RouterOf(g.East)).Run("iptables -w -P FORWARD DROP")
	g.signalEast(st, syscall.SIGSTOP)
	for _, name := range exampleApps {
		east := app{t, "east", name}
		east.write("lost")
		east.kubectl("scale deployment/" + name + " --replicas=0")
	}
	st.Notef("%s", t.RunPages("gitops-force", withoutTerminal, rig.Edit{Pattern: "east", Text: "gone"}))
	// The admin forgets to stop the applications in east.
	t.RunPages("gitops-disaster", rig.Edit{Pattern: `\./scale east 0`})
	g.tool.sync(t, "west")
	g.checkAndWrite(t, "west", "after-the-disaster")
}

func (g *gitOpsRecipe) returnEast(ctx context.Context, st rig.T) {
	t := g.inRepository(ctx, st)
	inEast := scrapeAgent(g.East, g.Terminal(ctx, st))
	t.On(g.RouterOf(g.East)).Run("iptables -w -P FORWARD ACCEPT")
	g.signalEast(st, syscall.SIGCONT)
	g.tool.sync(t, "east")
	for _, name := range exampleApps {
		require.Contains(st, app{t, "east", name}.write("on-outdated-data"), "/data/lost")
	}
	_, err := t.TryPages("gitops-status")
	require.Error(st, err)
	st.Notef("%v", err)
	require.Equal(st, 2, strings.Count(rig.OneLine(err.Error()), "in east runs on outdated data"))
	require.Contains(st, rig.OneLine(err.Error()), "Stop the application in east with a commit")
	inEast.WaitFor(prometheus.Firing("VolumeOutdatedInUse", "shop", "data"))
	_, err = t.TryPages("gitops-resync", withoutTerminal)
	require.ErrorContains(st, err, "stop the application first")

	t.RunPages("gitops-stop")
	g.tool.sync(t, "east")
	for _, name := range exampleApps {
		app{t, "east", name}.waitUntilStopped()
	}
	inEast.WaitFor(`absent(ALERTS{alertname="VolumeOutdatedInUse"})`)
	st.Notef("%s", t.RunPages("gitops-resync", withoutTerminal))
	g.move(t, "west", "east")
	g.checkAndWrite(t, "east", "after-the-return")
	// The guest has little CPU time for the next steps.
	t.RunPages("gitops-stop")
	g.tool.sync(t, "east")
}
