// Package volumes_test tells one story about all volume features, on two running sites. Seven applications go through
// it side by side, each in a namespace of its own, and all of them suffer the same disaster.
package volumes_test

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/prometheus"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// appsVariable selects applications by their names, separated by commas. All run if it is empty.
const appsVariable = "ROOK_CLUSTERSET_APPS"

// anyWarning matches a warning of the plugin, which either starts a line or follows the name of a PVC.
const anyWarning = "[Ww]arning:"

// withoutTerminal answers the questions of the commands.
var withoutTerminal = rig.Edit{Pattern: ` -A\b`, Text: " -A --yes"}

// forcedWithoutEast is for a disaster in which east's API server is gone too.
var forcedWithoutEast = []rig.Edit{{Pattern: "failover east", Text: "failover gone"}, forcedByScript}

// forcedByScript allows for the other scenes, which can restart rbd-mirror in the middle of a transfer.
var forcedByScript = rig.Edit{Pattern: "--force", Text: "--force --yes --accept=unverified"}

// app has what happens to an application in each step of the story. It sits out the steps that it leaves nil.
type app struct {
	name, pool string
	// start ends with protected volumes, and everyday with those that the disaster finds.
	start, everyday func(scene)
	// cutOff runs while the link is cut. An application either fails over by itself there, or has rescued, which gets
	// the output of the failover of the whole site.
	cutOff  func(scene)
	rescued func(s scene, output string)
	// healed stops the application in east, and resynced follows the resync of the whole site.
	healed, resynced func(scene)
}

type story struct {
	*sites.Pair

	apps []app
	// mirror is held by whoever restarts rbd-mirror, as a forced failover does.
	mirror sync.Mutex
}

func TestVolumes(t *testing.T) {
	s := &story{Pair: sites.Attach(t, "make e2e-story")}
	s.apps = selectApps(t, quickStart(), exampleApp(), helmRelease(), repaired(), statefulSet(), orders(), ledger())
	s.Run(t,
		rig.NewStep("connect", "a new and an existing pool are mirrored, and each site has an agent", s.connect),
		rig.NewStep("start", "the applications run in east, and their volumes are protected",
			s.each(func(a app) func(scene) { return a.start })),
		rig.NewStep("everyday", "they are rehearsed, resized, repaired, and moved to west and back",
			s.each(func(a app) func(scene) { return a.everyday })),
		rig.NewStep("disaster", "the link is cut, alerts fire, and some applications fail over", s.cut),
		rig.NewStep("rescue", "the others fail over without the plugin, and have their data", s.rescue),
		rig.NewStep("resync", "the link returns, and east gets the data of west", s.resync),
		rig.NewStep("afterwards", "the applications return or end, and leave nothing behind",
			s.each(func(a app) func(scene) { return a.resynced })),
		rig.NewStep("disconnect", "disconnect revokes the keys of the agents", s.disconnect),
	)
}

func selectApps(t *testing.T, all ...app) []app {
	t.Helper()
	list := os.Getenv(appsVariable)
	if list == "" {
		return all
	}
	selected := strings.Split(list, ",")
	require.Subset(t, namesOf(all), selected, "APPS has an unknown name. The applications are %s.",
		rig.Join(namesOf(all)))
	return slices.DeleteFunc(all, func(a app) bool { return !slices.Contains(selected, a.name) })
}

func namesOf(apps []app) (names []string) {
	for _, a := range apps {
		names = append(names, a.name)
	}
	return names
}

// each returns a step in which all applications act at the same time.
func (s *story) each(act func(app) func(scene)) func(context.Context, rig.T) {
	return func(ctx context.Context, st rig.T) {
		acting := slices.DeleteFunc(slices.Clone(s.apps), func(a app) bool { return act(a) == nil })
		st.Together(namesOf(acting), func(i int, st rig.T) {
			act(acting[i])(s.scene(ctx, st, acting[i]))
			st.Notef("done")
		})
	}
}

func (s *story) admin(ctx context.Context, st rig.T) rig.Terminal {
	return s.Terminal(ctx, st, "admin", sites.NewPool)
}

var bothPools = rig.Edit{Pattern: `\bmirrored\b`, Text: sites.NewPool + "," + sites.ExistingPool}

func (s *story) connect(ctx context.Context, st rig.T) {
	t, existing := s.admin(ctx, st), s.Terminal(ctx, st, "existing", sites.ExistingPool)
	t.RunPages("create-pool")
	sites.CreateUnmirroredPool(existing)
	existing.RunPages("mirror-existing-pool")

	// The agents have the image of the manager. They don't repair yet, so that a damaged copy stays so.
	image := t.Run("kubectl --context east -n rook-clusterset get deployment rook-clusterset " +
		"-o jsonpath={.spec.template.spec.containers[0].image}")
	repository, tag, _ := strings.CutLast(image, ":")
	t.RunPages("install-agent-chart", rig.Edit{
		Pattern: `registry\.example/rook-clusterset`,
		Text:    fmt.Sprintf("%s --set-string image.tag=%s --set agent.period=10s,agent.repair=false", repository, tag),
	})
	st.Notef("%s", t.RunPages("quick-start-connect"))
	st.Notef("%s", existing.RunPages("connect-agents"))
	for _, c := range s.Both() {
		prometheus.ExposeAgent(t, c.ID)
		t.Run("kubectl rook-clusterset check --context " + c.ID + " -n rook-ceph | grep 'ok.*volume-agent'")
		t.Eventually(sites.InAgent(c.ID) + "rados --pool " + sites.NewPool + " stat rook-clusterset.records")
		for _, a := range s.apps {
			t.Run("kubectl --context " + c.ID + " create namespace " + sites.Prefix + a.name)
		}
	}
	_, err := t.Try(sites.InAgent("east") + "rados --pool " + sites.NewPool + " create written-by-east")
	require.ErrorContains(st, err, "Operation not permitted")
	_, err = t.Try(sites.InAgent("east") + "ceph config-key dump")
	require.ErrorContains(st, err, "denied")
}

func (s *story) cut(ctx context.Context, st rig.T) {
	s.Cut(ctx, st)
	s.each(func(a app) func(scene) { return a.cutOff })(ctx, st)
}

// runRescuePod runs a command of the plugin in the pod of docs/use/disaster.md.
func runRescuePod(t rig.Terminal, command rig.Edit) string {
	// A reader downloads this file.
	t.Run("cp examples/rescue-template.yaml .")
	out := t.RunPages("rescue", command, rig.Edit{Pattern: "exec -it", Text: "exec"})
	t.T.Notef("%s", out)
	require.NotContains(t.T, t.Run("kubectl --context west get -A clusterroles,clusterrolebindings,roles,rolebindings,"+
		"serviceaccounts,pods -o name"), "rescue")
	return rig.OneLine(out)
}

func (s *story) rescue(ctx context.Context, st rig.T) {
	if !slices.ContainsFunc(s.apps, func(a app) bool { return a.rescued != nil }) {
		st.Skip("all selected applications have failed over")
	}
	// Without --verbose, a line stands for all volumes that it applies to.
	out := runRescuePod(s.admin(ctx, st), rig.Edit{Pattern: ` -A\b`, Text: " -A --yes --verbose"})
	require.NoError(st, s.West.WaitForRollout(ctx, rig.CephNamespace, "deployment/rook-ceph-rbd-mirror-a"))
	s.each(func(a app) func(scene) {
		if a.rescued == nil {
			return nil
		}
		return func(s scene) { a.rescued(s, out) }
	})(ctx, st)
}

func (s *story) resync(ctx context.Context, st rig.T) {
	s.Heal(ctx, st)
	s.each(func(a app) func(scene) { return a.healed })(ctx, st)
	st.Notef("%s", s.admin(ctx, st).RunPages("repair-east", withoutTerminal))
}

func (s *story) disconnect(ctx context.Context, st rig.T) {
	s.admin(ctx, st).RunPages("disconnect", bothPools)
	for _, c := range s.Both() {
		users := rig.Need(c.Shell.Run(ctx, nil, "sh", "-c", "ceph auth ls | grep ^client"))(st)
		require.NotContains(st, users, "client.rook-clusterset-agent")
		require.NotContains(st, c.Kubectl(ctx, st, "get", "secrets", "-o", "name"), "rook-clusterset-agent-peer")
	}
}
