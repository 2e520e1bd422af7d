package rehearse_test

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rehearse"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

const siteDefault = `{podSelector: {}, policyTypes: [Egress],
  egress: [{to: [{ipBlock: {cidr: 0.0.0.0/0, except: [10.250.0.0/16]}}]}]}`

// recordProbes collects the probes that commands try to create in west.
func recordProbes(w *drtest.World) *[]*corev1.Pod {
	var probes []*corev1.Pod
	admit(w, func(o client.Object) error {
		if drtest.IsProbe(o) {
			probes = append(probes, o.(*corev1.Pod).DeepCopy())
		}
		return nil
	})
	return &probes
}

func storedProbes(w *drtest.World) []corev1.Pod {
	list := &corev1.PodList{}
	require.NoError(w.T, w.West.Admin.List(w.T.Context(), list))
	return volume.Filter(list.Items, func(pod corev1.Pod) bool { return drtest.IsProbe(&pod) })
}

func forbidden(text string) error {
	return apierrors.NewForbidden(corev1.Resource("pods"), "", errors.New(text))
}

func probeHas(status corev1.PodStatus) func(*drtest.World) {
	return func(w *drtest.World) {
		w.West.Network.RunProbe = func(*corev1.Pod) corev1.PodStatus { return status }
	}
}

func TestRehearsalTestsTheNetworkOnceAndRemovesItsPod(t *testing.T) {
	withBothCommands(t, func(t *testing.T, w *drtest.World, rehearse drtest.Action) {
		probes := recordProbes(w)
		dry := w.Command()
		dry.DryRun = true
		require.Contains(t, dry.Must(rehearse), "A dry run doesn't test whether west enforces NetworkPolicies.")
		require.Empty(t, *probes)

		require.Contains(t, w.Command().Must(rehearse), "The test has shown that west enforces NetworkPolicies.")
		require.Len(t, *probes, 1)
		probe := (*probes)[0]
		require.Equal(t, "trial", probe.Namespace)
		require.Equal(t, "ceph", probe.Spec.Containers[0].Image)
		require.False(t, *probe.Spec.AutomountServiceAccountToken)
		require.Positive(t, *probe.Spec.ActiveDeadlineSeconds)
		require.Empty(t, storedProbes(w))
	})
}

func TestNetworkThatIsNotShownToIsolateIsADoubt(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*drtest.World)
		want    string
	}{
		"Flannel": {
			func(w *drtest.World) { w.West.Network.IgnoresPolicies = true }, "west doesn't enforce NetworkPolicies, so",
		},
		"a policy that allows the mons": {
			func(w *drtest.World) {
				w.West.Add(trial())
				addPolicy(w, "inside", `{policyTypes: [Egress], egress: [{to: [{namespaceSelector: {}}]}]}`)
			}, "a NetworkPolicy such as inside allows that connection",
		},
		"no right to create pods": {denyCreating[*corev1.Pod], "can't be created in namespace trial: not allowed"},
		"no node": {
			probeHas(corev1.PodStatus{Conditions: []corev1.PodCondition{{Message: "0/3 nodes"}}}),
			"hasn't finished within 1m30s: 0/3 nodes",
		},
		"no image": {
			probeHas(corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{
				Name:  "probe",
				State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}},
			}}}), "has failed: ImagePullBackOff",
		},
		"no result": {probeHas(drtest.ProbeEndedWith("")), "instead of a result"},
		"no mon":    {func(w *drtest.World) { w.West.Network.Mons = []corev1.Pod{} }, "no ready mon"},
		"a mon that stops during the test": {
			func(w *drtest.World) {
				const target = `["10.244.0.5,3300,"]`
				calls := 0
				w.West.Network.RunInToolbox = func([]string) ([]byte, error) {
					calls++
					return []byte(`{"tried": ` + target + `, "answered": ` + []string{"[]", target}[calls%2] + `}`), nil
				}
			}, "don't answer the toolbox",
		},
	} {
		t.Run(name, func(t *testing.T) {
			withBothCommands(t, func(t *testing.T, w *drtest.World, rehearse drtest.Action) {
				c.prepare(w)
				refused := w.Command()
				require.ErrorContains(t, refused.RequireDoubt(rehearse, volume.NotIsolatedDoubt, "a", "b"), c.want)
				require.NotContains(t, refused.Output(), "has shown")
				require.False(t, w.West.Has(drtest.ClaimNamed("trial/a")))
				require.NotContains(t, refused.Written, "west: clone")

				accepted := w.Command().Accepting(volume.NotIsolatedDoubt)
				require.Equal(t, 1, strings.Count(accepted.Must(rehearse), c.want), accepted.Output())
				require.Equal(t, []volume.DoubtKind{volume.NotIsolatedDoubt}, accepted.Report.Results[0].Doubts)
				require.True(t, w.West.Has(drtest.ClaimNamed("trial/a")))
				require.Empty(t, storedProbes(w))
			})
		})
	}
}

func TestRehearsalAsksOnceAboutTheNetworkAndHoldsNoLock(t *testing.T) {
	withBothCommands(t, func(t *testing.T, w *drtest.World, rehearse drtest.Action) {
		w.West.Network.IgnoresPolicies = true
		c, questions := w.Command(), 0
		c.Ask = func(string) (bool, error) {
			questions++
			require.Empty(t, slices.Concat(drtest.LocksOf(w.East), drtest.LocksOf(w.West)))
			addPolicy(w, "site-default", siteDefault)
			return true, nil
		}
		require.Contains(t, c.Must(rehearse), "NetworkPolicy site-default lets")
		require.Equal(t, 1, questions)
		require.True(t, w.West.Has(drtest.ClaimNamed("trial/a")))
	})
}

func TestPolicyThatAControllerAddsIsADoubt(t *testing.T) {
	for _, after := range []string{createNamespace, "west: clone"} {
		t.Run(after, func(t *testing.T) {
			withBothCommands(t, func(t *testing.T, w *drtest.World, rehearse drtest.Action) {
				c, add := w.Command(), sync.OnceFunc(func() { addPolicy(w, "site-default", siteDefault) })
				c.AfterWrite = func() {
					c.Mu.Lock()
					defer c.Mu.Unlock()
					if slices.Contains(c.Written, after) {
						add()
					}
				}
				err := c.RequireDoubt(rehearse, volume.NotIsolatedDoubt, "a", "b")
				require.ErrorContains(t, err, "NetworkPolicy site-default lets")
				require.NotContains(t, c.Output(), "has shown")
				require.False(t, w.West.Has(drtest.ClaimNamed("trial/a")))
			})
		})
	}
}

func TestWholeSiteIsTestedOnceAndEachNamespaceIsJudged(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		data := withSite(w, "blog/a", "full/b", "shop/c", "wiki/d")
		admit(w, func(o client.Object) error {
			if drtest.IsProbe(o) && o.GetNamespace() == "full-rehearsal" {
				return forbidden("exceeded quota")
			}
			if _, isPolicy := o.(*networkingv1.NetworkPolicy); isPolicy && o.GetNamespace() == "blog-rehearsal" {
				w.West.Apply(`{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy,
  metadata: {namespace: blog-rehearsal, name: site-default}, spec: ` + siteDefault + `}`)
			}
			return nil
		})
		probes := recordProbes(w)
		err := w.Command().RequireDoubt(drtest.RehearseAll, volume.NotIsolatedDoubt, "a")
		require.ErrorContains(t, err, "NetworkPolicy site-default lets")
		requireCloned(w, data, "full/b", "shop/c", "wiki/d")
		require.Len(t, *probes, 2)
		require.Equal(t, "shop-rehearsal", (*probes)[1].Namespace)
	})
}

func TestProbeWaitsForTheServiceAccountBesideTheSnapshots(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		c, began := w.WithProtected("a").Command(), time.Now()
		var writesBeforeProbe int
		admit(w, func(o client.Object) error {
			if !drtest.IsProbe(o) {
				return nil
			}
			if time.Since(began) < 8*time.Second {
				return forbidden("error looking up service account trial/default")
			}
			c.Mu.Lock()
			defer c.Mu.Unlock()
			writesBeforeProbe = c.Writes
			return nil
		})
		c.Must(drtest.RunRehearse)
		require.Equal(t, 4, writesBeforeProbe, "the namespace, its policy and both snapshots")
	})
}

func TestProbeOfAKilledCommandIsRemoved(t *testing.T) {
	for name, next := range map[string]drtest.Action{
		"rehearse": drtest.RunRehearse, "end": drtest.EndRehearsal, "end all": drtest.EndAllRehearsals,
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				killed := w.WithProtected("a").Command()
				w.West.Network.RunProbe = func(*corev1.Pod) corev1.PodStatus {
					killed.Mu.Lock()
					defer killed.Mu.Unlock()
					killed.LastWrite = 1
					return drtest.ProbeEndedWith("")
				}
				require.ErrorIs(t, drtest.RunRehearse(killed), drtest.ErrKilled)
				require.Len(t, storedProbes(w), 1)
				w.West.Network.RunProbe = nil
				w.Command().Must(next)
				require.Empty(t, storedProbes(w))
			})
		})
	}
}

func TestProbeIsRemovedAfterCtrlC(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		c := w.WithProtected("a").Command()
		probeHas(corev1.PodStatus{Phase: corev1.PodRunning})(w)
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		probes := recordProbes(w)
		require.Error(t, rehearse.Start(ctx, c.Options, w.East.Cluster(c), w.West.Cluster(c), "trial").Err())
		require.Len(t, *probes, 1)
		require.Empty(t, storedProbes(w))
		require.False(t, w.West.Has(drtest.ClaimNamed("trial/a")))
	})
}

func TestAPIServerAdmitsTheProbeToARestrictedNamespace(t *testing.T) {
	if testing.Short() {
		t.Skip("it starts an API server")
	}
	w := drtest.StartModel(t)
	w.West.StartAPIServer()
	role, err := os.ReadFile("../../examples/rbac/rehearse.yaml")
	require.NoError(t, err)
	w.West.Apply(string(role))
	tools := w.West.MonPod("tools", "10.244.0.4")
	tools.Labels["app"], tools.Spec.NodeName = toolbox.App, "n1"
	w.West.AddWithStatus(tools)
	w.West.AddWithStatus(w.West.MonPod("a", "10.244.0.5"))
	go w.West.RunProbes(t.Context())
	describeShop(w, map[string]string{"pod-security.kubernetes.io/enforce": "restricted"}, nil)
	w.WithProtected("a")
	rehearseAsAdmin := func(c *drtest.Command) error {
		west := w.West.Cluster(c)
		west.Client = w.West.Admin
		return c.Keep(rehearse.Start(t.Context(), c.Options, w.East.Cluster(c), west, "trial"))
	}
	require.Contains(t, w.Command().Must(rehearseAsAdmin), "west enforces NetworkPolicies. Ours")
	require.Equal(t, "restricted", drtest.Get(w.West, trial()).Labels["pod-security.kubernetes.io/enforce"])

	quota := &corev1.ResourceQuota{Namespace: "trial", Name: "compute"}
	quota.Spec.Hard = corev1.ResourceList{}
	used := corev1.ResourceList{}
	for _, name := range []corev1.ResourceName{"requests.cpu", "requests.memory", "limits.cpu", "limits.memory"} {
		quota.Spec.Hard[name], used[name] = resource.MustParse("1G"), resource.MustParse("0")
	}
	w.West.Add(quota)
	quota.Status = corev1.ResourceQuotaStatus{Hard: quota.Spec.Hard, Used: used}
	require.NoError(t, w.West.Admin.Status().Update(t.Context(), quota))
	w.Command().Must(rehearseAsAdmin)
	require.Empty(t, storedProbes(w))
}
