package sites

import (
	"context"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/stretchr/testify/require"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/kubeapi"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// programVariable has the path of the plugin. It also enables the tests that attach.
const programVariable = "ROOK_CLUSTERSET_PROGRAM"

const (
	// Prefix begins the name of each namespace, pool and class that the tests create.
	Prefix = "clusterset-test-"
	// NewPool is mirrored from its creation.
	NewPool = Prefix + "new"
	// ExistingPool is created without mirroring.
	ExistingPool = Prefix + "existing"
)

// waitLimit is how long a block or a wait may take. A database can need ten minutes to start on a busy guest.
const waitLimit = 15 * time.Minute

// Pair is two running sites, which a test only reaches through their API servers.
type Pair struct {
	*rig.Runner

	East, West *rig.CephCluster

	selection
	config   *clientcmdapi.Config
	dir      string
	programs map[string]string
	isCut    bool
}

// Attach skips the test unless the command runs it. It doesn't contact the sites yet.
func Attach(t *testing.T, command string) *Pair {
	t.Helper()
	program := os.Getenv(programVariable)
	if program == "" {
		t.Skipf("needs two sites: run %s", command)
	}
	ctrl.SetLogger(logr.Discard())
	ctx := t.Context()
	p := &Pair{Runner: rig.NewRunner(), selection: rig.Need(selectSites(os.Getenv))(t), dir: t.TempDir()}
	p.config = rig.Need(p.load())(t)
	p.programs = map[string]string{
		"rook-clusterset": program, "kubectl": rig.Need(assets.Program(ctx, "kubectl"))(t),
		"helm": filepath.Join(rig.Need(assets.Helm(ctx))(t), "helm"),
	}
	open := func(site string) *rig.CephCluster {
		config, path := p.config.DeepCopy(), filepath.Join(p.dir, site+".kubeconfig")
		config.CurrentContext = site
		require.NoError(t, clientcmd.WriteToFile(*config, path))
		api := rig.Need(kubeapi.Open(site, path, p.programs["kubectl"]))(t)
		return &rig.CephCluster{Cluster: rig.AttachSite(ctx, api, program), Name: site, Namespace: rig.CephNamespace}
	}
	p.East, p.West = open("east"), open("west")
	p.Diagnose = p.diagnose
	return p
}

// Run runs the steps on sites from which it has removed what an earlier test left. It removes their volumes and
// namespaces too, unless they fail.
func (p *Pair) Run(t *testing.T, steps ...rig.Step) {
	t.Helper()
	defer p.Report.Print()
	first := rig.NewStep("attach", "the sites answer, and have nothing of an earlier test", p.attach)
	last := rig.NewStep("cleanup", "the namespaces and volumes of the test are gone", p.reset)
	p.RunSteps(t, append(append([]rig.Step{first}, steps...), last), func(ctx context.Context, st rig.T) {
		if p.isCut {
			p.Heal(context.WithoutCancel(ctx), st)
		}
	})
}

// Both returns east and west.
func (p *Pair) Both() []*rig.CephCluster { return []*rig.CephCluster{p.East, p.West} }

func (p *Pair) attach(ctx context.Context, st rig.T) {
	for _, c := range p.Both() {
		mirrored := c.Kubectl(ctx, st, "get", "cephblockpools", "-o",
			"jsonpath={.items[?(@.spec.mirroring.enabled==true)].metadata.name}")
		require.NoError(st, checkOnlyOwnPools(c.Name, mirrored))
		require.NoError(st, c.UseRooksToolbox(ctx))
		st.AbortOn(ctx, watchSite(ctx, c))
	}
	p.Heal(ctx, st)
	p.reset(ctx, st)
}

// Cut blocks the traffic between the sites, until Heal or the end of the test. Both API servers still answer.
func (p *Pair) Cut(ctx context.Context, st rig.T) {
	p.isCut = true
	out, err := p.link(ctx, p.cut).CombinedOutput()
	require.NoError(st, err, "cut the link: %s", out)
}

// Heal restores the link, which may be whole already.
func (p *Pair) Heal(ctx context.Context, st rig.T) {
	out, err := p.link(ctx, p.heal).CombinedOutput()
	require.NoError(st, err, "heal the link: %s", out)
	p.isCut = false
}

// link returns a command of the sites. It runs where the user has called make, with the user's own kubeconfig.
func (*Pair) link(ctx context.Context, script string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "sh", "-c", script)
	cmd.Dir = rig.ModuleRoot()
	return cmd
}

// Terminal returns the terminal of one application, with its namespace as the default of both contexts. In the blocks
// of the pages and in the examples, that namespace and the pool replace those that the pages name. The StorageClass has
// the name of the pool.
func (p *Pair) Terminal(ctx context.Context, st rig.T, name, pool string) rig.Terminal {
	dir, namespace := filepath.Join(p.dir, name), Prefix+name
	kubeconfig := dir + ".kubeconfig"
	_, err := os.Stat(dir)
	t := rig.OpenTerminal(ctx, st, dir, p.programs, "KUBECONFIG="+kubeconfig)
	t.Limit = waitLimit
	t.Renames = []rig.Edit{
		{Pattern: `\b(shop|blog|dr-demo)\b`, Text: namespace},
		{Pattern: `dr-rehearsal`, Text: namespace + "-rehearsal"},
		{Pattern: `\b(mirrored|replicapool)\b`, Text: pool},
		// An emulated guest can take longer than a page allows, if several pods start at once.
		{Pattern: `--timeout 5m`, Text: "--timeout " + waitLimit.String()},
	}
	if err == nil {
		return t
	}
	config := p.config.DeepCopy()
	for _, site := range config.Contexts {
		site.Namespace = namespace
	}
	require.NoError(st, clientcmd.WriteToFile(*config, kubeconfig))
	const examples = "examples/quick-start"
	require.NoError(st, fs.WalkDir(os.DirFS(dir), examples, func(path string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			t.Write(path, t.Renamed(t.Read(path)))
		}
		return err
	}))
	return t
}

// CreateUnmirroredPool creates the pool of a terminal and its StorageClass in both sites, as they are before anybody
// has thought of mirroring. A pool that an earlier test has mirrored stays so.
func CreateUnmirroredPool(t rig.Terminal) {
	t.Run(t.Renamed(`for c in east west; do
		sed '/mirroring:/,$d' examples/quick-start/mirroring/pool.yaml | kubectl --context $c apply -f -
		kubectl --context $c apply -f ` + rig.StorageClassFile + `
	done
	for c in east west; do
		kubectl --context $c -n rook-ceph wait cephblockpool/mirrored \
			--for=jsonpath={.status.phase}=Ready ` + UntilHang + `
	done`))
}

// diagnose logs the events of the test's namespaces, and the logs of the agents.
func (p *Pair) diagnose(st rig.T) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	out, _ := p.Terminal(ctx, st, "admin", NewPool).Try(`set +e; for c in east west; do
		echo "== $c"; k="kubectl --context $c"
		$k get pods,pvc -A -o wide
		$k get events -A --field-selector type=Warning --sort-by=.lastTimestamp | tail -n 40
		$k -n rook-ceph logs deployment/rook-clusterset-agent -c agent --tail=40
		$k -n rook-clusterset logs deployment/rook-clusterset --all-pods --tail=20
	done; true`)
	st.Log(out)
}
