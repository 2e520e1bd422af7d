package probe

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	clienttesting "k8s.io/client-go/testing"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	cephprobe "github.com/rook-clusterset/rook-clusterset/internal/network/probe"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// fakeSite has one mon that hasn't been migrated, and two nodes. Its pods don't connect to anything, but report the
// verdict in it for the host network or the pod network.
type fakeSite struct {
	Site

	core              fakeCore
	fromHost, fromPod cephprobe.Verdict
	pods              []*corev1.Pod
}

func newFakeSite(name, peer, globalIP string) *fakeSite {
	s := &fakeSite{
		core:     newFakeCore(node(name+"-1", corev1.ConditionTrue), node(name+"-2", corev1.ConditionTrue)),
		fromHost: cephprobe.OK, fromPod: cephprobe.OK,
	}
	mon := inventory.Daemon{}
	mon.Daemon, mon.Deployed = rook.Daemon{Type: rook.Mon, ID: "a"}, true
	mon.Address = netip.MustParseAddr("10.96.0.7")
	mon.ClusterIPs, mon.Listed = []netip.Addr{mon.Address}, mon.Address
	mon.Export.Exists, mon.Export.Managed, mon.Export.Valid = true, true, "True"
	mon.Export.GlobalIP = netip.MustParseAddr(globalIP)
	s.Site = Site{
		Name: name, Flags: cluster.TwoContexts{}.FlagsFor(name, peer),
		Connection: cluster.Connection{Core: s.core, Namespace: "rook-ceph", Manager: &appsv1.Deployment{}},
		Snapshot: inventory.Snapshot{
			Namespace: "rook-ceph", Enabled: true, Cluster: &inventory.Cluster{UID: types.UID(name)},
			Daemons: []inventory.Daemon{mon},
		},
	}
	s.core.PrependReactor("create", "pods", s.finishPod)
	s.core.PrependReactor("get", "pods", s.serveLog)
	return s
}

func node(name string, ready corev1.ConditionStatus) *corev1.Node {
	n := &corev1.Node{Name: name}
	n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: ready}}
	return n
}

func (s *fakeSite) mon() *inventory.Daemon { return &s.Snapshot.Daemons[0] }

func (s *fakeSite) migrate() { s.mon().Address = s.mon().Export.GlobalIP }

func (s *fakeSite) finishPod(action clienttesting.Action) (bool, runtime.Object, error) {
	pod := action.(clienttesting.CreateAction).GetObject().(*corev1.Pod).DeepCopy()
	s.pods = append(s.pods, pod.DeepCopy())
	if pod.Spec.NodeName == "" {
		pod.Spec.NodeName = s.Name + "-1"
	}
	ended := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}
	pod.Status = podIn(corev1.PodSucceeded, ended).Status
	return true, pod, s.core.stored.Add(pod)
}

// serveLog relies on the routes being tested one after the other, because the action lacks the name of the pod.
func (s *fakeSite) serveLog(action clienttesting.Action) (bool, runtime.Object, error) {
	if action.GetSubresource() != "log" {
		return false, nil, nil
	}
	f := cephprobe.Finding{Daemon: "rook-ceph/mon.a", Verdict: s.fromPod, Level: cephprobe.LevelFault}
	if s.pods[len(s.pods)-1].Spec.HostNetwork {
		f.Verdict = s.fromHost
	}
	findings := []cephprobe.Finding{f}
	switch f.Verdict {
	case cephprobe.Reached:
		_, findings[0].Address, _ = strings.Cut(s.lastArgument(), "=")
		findings[0].Address += ":3300"
		fallthrough
	case cephprobe.OK:
		findings[0].Level = cephprobe.LevelOK
	case "":
		findings = nil
	default:
	}
	text, err := json.Marshal(output.NewList("ProbeList", findings))
	return true, &runtime.Unknown{Raw: text}, err
}

// lastArgument returns the daemon that the newest pod connects to.
func (s *fakeSite) lastArgument() string {
	args := s.pods[len(s.pods)-1].Spec.Containers[0].Args
	return args[len(args)-1]
}

func twoSites() (east, west *fakeSite) {
	return newFakeSite("east", "west", "10.200.1.1"), newFakeSite("west", "east", "10.200.2.1")
}

func commandInto(t *testing.T, out *bytes.Buffer) *cobra.Command {
	t.Helper()
	cmd := &cobra.Command{}
	cmd.SetContext(t.Context())
	cmd.SetOut(out)
	cmd.SetErr(&bytes.Buffer{})
	return cmd
}

func probeFakes(t *testing.T, east, west *fakeSite, format string) (printed string, code int) {
	t.Helper()
	var out bytes.Buffer
	o := options{pods: NewPods("v1", ""), output: &output.Flags{Format: format}}
	if err := o.probeSites(commandInto(t, &out), [2]Site{east.Site, west.Site}); err != nil {
		code = output.ExitCode(err)
	}
	return output.OneLine(out.String()), code
}

func TestTwoClustersOnlyPassIfEverythingWasTestedAndWorks(t *testing.T) {
	for name, c := range map[string]struct {
		change func(east, west *fakeSite)
		code   int
		says   []string
	}{
		"after the migration": {
			func(east, west *fakeSite) { east.migrate(); west.migrate() }, 0,
			[]string{
				"east can reach the 1 daemons in west from node east-1", "west can reach the 1 daemons in east",
				"east can reach its own 1 daemons from every node (2 tested)", "west can reach its own",
			},
		},
		"a mon advertises its ClusterIP before the migration": {
			func(east, west *fakeSite) {
				west.fromPod, east.fromHost = cephprobe.AdvertisesOther, cephprobe.AdvertisesOther
			},
			0,
			[]string{"east still has to be migrated"},
		},
		"a mon advertises another address after the migration": {
			func(east, west *fakeSite) { east.migrate(); west.fromPod = cephprobe.AdvertisesOther }, 1,
			[]string{"from west to the daemons in east:", "kubectl rook-clusterset status --context=east"},
		},
		"a mon without msgr1 has its global IP in its Deployment": {
			func(east, west *fakeSite) { east.migrate(); west.fromPod = cephprobe.Reached }, 0,
			[]string{"west can reach the 1 daemons in east"},
		},
		"a mon without msgr1 hasn't been migrated": {
			func(_, west *fakeSite) { west.fromPod = cephprobe.Reached }, 0, []string{"east still has to be migrated"},
		},
		"a mon without msgr1 has another address in its Deployment": {
			func(east, west *fakeSite) {
				east.mon().Address, west.fromPod = netip.MustParseAddr("10.200.1.9"), cephprobe.Reached
			},
			1,
			[]string{"its Deployment makes the daemon advertise 10.200.1.9, not 10.200.1.1"},
		},
		"one direction fails": {
			func(east, _ *fakeSite) { east.fromPod = cephprobe.NotRouted }, 1,
			[]string{"from east to the daemons in west:", "no_route", "west can reach the", "west can reach its own"},
		},
		"the nodes reach the wrong daemon": {
			func(_, west *fakeSite) { west.fromHost = cephprobe.WrongDaemon }, 1,
			[]string{"from the nodes of west to its own daemons:", "from node west-2", "status --context=west"},
		},
		"a node is down": {
			func(east, _ *fakeSite) { _ = east.core.stored.Add(node("east-3", corev1.ConditionUnknown)) }, 2,
			[]string{"from node east-3 (unknown): the node is not Ready"},
		},
		"the nodes can't be listed": {
			func(east, _ *fakeSite) {
				east.core.PrependReactor("list", "nodes", func(clienttesting.Action) (bool, runtime.Object, error) {
					return true, nil, errors.New("forbidden")
				})
			},
			2,
			[]string{"list the nodes: forbidden"},
		},
		"a pod reports no connections": {
			func(east, _ *fakeSite) { east.fromHost = "" }, 2, []string{"instead of a result"},
		},
		"a cluster has no daemons": {
			func(east, _ *fakeSite) { east.Snapshot.Daemons = nil }, 2, []string{"in east has no daemons yet"},
		},
		"Rook is replacing a mon": {
			func(east, _ *fakeSite) {
				east.migrate()
				replaced := *east.mon()
				replaced.Daemon.ID, replaced.Replacing = "b", true
				east.Snapshot.Daemons = append(east.Snapshot.Daemons, replaced)
			},
			2,
			[]string{"rook-ceph/mon.b (unknown): the mon is part of a failover"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			east, west := twoSites()
			c.change(east, west)
			printed, code := probeFakes(t, east, west, "")
			require.Equal(t, c.code, code, printed)
			for _, text := range c.says {
				require.Contains(t, printed, text)
			}
			_, code = probeFakes(t, east, west, "json")
			require.Equal(t, c.code, code, "as JSON")
		})
	}
}

func TestEachRemedyIsPrintedOnce(t *testing.T) {
	east, west := twoSites()
	east.fromPod, west.fromPod = cephprobe.ConnSwallowed, cephprobe.ConnSwallowed
	east.fromHost, west.fromHost = cephprobe.WrongDaemon, cephprobe.WrongDaemon
	printed, _ := probeFakes(t, east, west, "")
	for _, remedy := range []string{"look for a firewall", "status --context=east", "status --context=west"} {
		require.Equal(t, 1, strings.Count(printed, remedy), "%s in %s", remedy, printed)
	}
}

func TestPodsRunWhereTheClientsAre(t *testing.T) {
	east, west := twoSites()
	for name, phase := range map[string]corev1.PodPhase{"east-1": corev1.PodFailed, "east-2": corev1.PodRunning} {
		require.NoError(t, east.core.stored.Add(&corev1.Pod{
			Namespace: "rook-ceph", Name: name, Labels: map[string]string{"app": "rook-ceph-rbd-mirror"},
			Spec: corev1.PodSpec{NodeName: name}, Status: corev1.PodStatus{Phase: phase},
		}))
	}
	probeFakes(t, east, west, "")

	type placed struct {
		node          string
		isHostNetwork bool
		address       string
	}
	var pods []placed
	for _, pod := range east.pods {
		_, address, _ := strings.Cut(strings.Join(pod.Spec.Containers[0].Args, " "), " -- ")
		pods = append(pods, placed{pod.Spec.NodeName, pod.Spec.HostNetwork, address})
	}
	require.ElementsMatch(t, []placed{
		{"east-2", false, "rook-ceph/mon.a=10.200.2.1"},
		{"east-1", true, "rook-ceph/mon.a=10.200.1.1"},
		{"east-2", true, "rook-ceph/mon.a=10.200.1.1"},
	}, pods)
}

func TestConnectNeedsMigratedDaemons(t *testing.T) {
	east, west := twoSites()
	east.fromPod = cephprobe.AdvertisesOther
	err := Pods{podTimeout: time.Minute}.Peer(commandInto(t, &bytes.Buffer{}), east.Site, west.Site)
	require.EqualError(t, err, "from east to west, 1 of 1 connections failed")
}

func TestRemovedAndOptionalDaemonsAreLeftOut(t *testing.T) {
	east, _ := twoSites()
	var removed, mgr, osd inventory.Daemon
	removed.Daemon, removed.Export = rook.Daemon{Type: rook.Mon, ID: "b"}, east.mon().Export
	mgr.Daemon, mgr.Deployed, mgr.Rollout.HostNetwork = rook.Daemon{Type: rook.Mgr, ID: "a"}, true, true
	osd.Daemon, osd.Deployed, osd.Rollout.HostNetwork = rook.Daemon{Type: rook.OSD, ID: "0"}, true, true
	east.Snapshot.Daemons = append(east.Snapshot.Daemons, removed, mgr, osd)
	require.Equal(t, []string{"rook-ceph/mon.a=10.200.1.1", "rook-ceph/osd.0="}, daemonsOf(east.Snapshot).addresses)
}

func TestOnlyWhatClientsUseIsProbed(t *testing.T) {
	replacedOSD := func(replicas int32) func(*inventory.Daemon) {
		return func(d *inventory.Daemon) {
			d.Daemon.Type = rook.OSD
			d.Daemon.ID = "0"
			d.Rollout = inventory.Rollout{Replaced: true, Replicas: replicas}
		}
	}
	for name, c := range map[string]struct {
		change func(*inventory.Daemon)
		want   []string
	}{
		"a mon with both ports":   {func(d *inventory.Daemon) { d.Port = 6789 }, []string{"ceph/mon.a=242.0.0.1"}},
		"a mon with only msgr2":   {func(d *inventory.Daemon) { d.Port = 3300 }, []string{"ceph/mon.a=242.0.0.1:3300"}},
		"an OSD that is draining": {replacedOSD(1), []string{"ceph/osd.0=242.0.0.1"}},
		"an OSD without its disk": {replacedOSD(0), nil},
	} {
		t.Run(name, func(t *testing.T) {
			site := newFakeSite("east", "west", "242.0.0.1")
			site.Snapshot.Namespace = "ceph"
			c.change(site.mon())
			require.Equal(t, c.want, daemonsOf(site.Snapshot).addresses)
		})
	}
}

func TestSitesAreCheckedBeforeAnyPodRuns(t *testing.T) {
	wide, narrow := netip.MustParsePrefix("10.200.0.0/16"), netip.MustParsePrefix("10.200.1.0/24")
	for name, c := range map[string]struct {
		change func(east, west *fakeSite)
		code   int
		err    string
		waits  bool
	}{
		"the migration is suspended": {
			change: func(east, _ *fakeSite) { east.Snapshot.Cluster.Settings.MigrationOff = true },
		},
		"two contexts for the same cluster": {
			change: func(east, west *fakeSite) { west.Snapshot = east.Snapshot },
			code:   2, err: "east and west lead to the same CephCluster",
		},
		"the same address": {
			change: func(east, west *fakeSite) { west.mon().Export = east.mon().Export }, code: 1, err: "overlap",
		},
		"one range covers the other": {
			change: func(east, west *fakeSite) {
				east.Ranges, west.Ranges = []netip.Prefix{narrow}, []netip.Prefix{wide}
			},
			code: 1, err: "of east (10.200.1.0/24) and of west (10.200.0.0/16) overlap",
		},
		"an address is in the peer's range": {
			change: func(_, west *fakeSite) { west.Ranges = []netip.Prefix{narrow} }, code: 1, err: "overlap",
		},
		"an address is still missing": {
			change: func(_, west *fakeSite) { west.mon().Export.GlobalIP = netip.Addr{} },
			code:   2, err: `mon "a" in west has no global IP yet`, waits: true,
		},
		"a cluster runs on the host network": {
			change: func(_, west *fakeSite) {
				west.Snapshot.Enabled, west.Snapshot.Daemons = false, nil
				west.Snapshot.Cluster.HostNetwork = "spec.network.provider"
			},
			code: 2, err: "doesn't need global IPs if the peer can reach its nodes. Run connect",
		},
		"Rook's mode has no clusterID": {
			change: func(_, west *fakeSite) {
				west.Snapshot.Enabled, west.Snapshot.Daemons = false, nil
				west.Snapshot.Cluster.NativeMultiCluster, west.Snapshot.Cluster.LacksClusterID = true, true
			},
			code: 2, err: "Rook never creates a mon. To get global IPs from rook-clusterset",
		},
		"a namespace isn't enabled": {
			change: func(_, west *fakeSite) { west.Snapshot.Enabled = false },
			code:   2, err: "Enable it with a suspended migration",
		},
	} {
		t.Run(name, func(t *testing.T) {
			east, west := twoSites()
			c.change(east, west)
			err := checkSites([2]Site{east.Site, west.Site})
			if c.err == "" {
				require.NoError(t, err)
				return
			}
			require.ErrorContains(t, err, c.err)
			require.Equal(t, c.code, output.ExitCode(err))
			_, waits := errors.AsType[pendingError](err)
			require.Equal(t, c.waits, waits)
		})
	}
}
