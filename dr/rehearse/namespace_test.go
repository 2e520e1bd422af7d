package rehearse_test

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

const (
	createNamespace = "west: create Namespace"
	createPolicy    = "west: create NetworkPolicy"
	deleteAdvice    = "kubectl --context=west delete namespace trial"
	isolatingSpec   = `{"podSelector": {}, "policyTypes": ["Ingress", "Egress"],
		"ingress": [{"from": [{"podSelector": {}}]}]}`
)

func trial() *corev1.Namespace { return &corev1.Namespace{Name: "trial"} }

func noEgress() *networkingv1.NetworkPolicy {
	return &networkingv1.NetworkPolicy{Namespace: "trial", Name: "no-egress"}
}

func addPolicy(w *drtest.World, name, spec string) {
	w.West.Apply(`{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {namespace: trial, name: ` + name +
		`}, spec: ` + spec + `}`)
}

// withBothCommands runs a test with and without --as-of. Like an API server, west rejects objects in the namespace
// trial while it doesn't exist.
func withBothCommands(t *testing.T, test func(*testing.T, *drtest.World, drtest.Action)) {
	t.Helper()
	for name, prepare := range map[string]func(*drtest.World) drtest.Action{
		"newest": func(w *drtest.World) drtest.Action {
			w.WithProtected("a", "b")
			return drtest.RunRehearse
		},
		"as of": func(w *drtest.World) drtest.Action {
			_, good, _ := w.WithMistake("a", "b")
			return drtest.RehearseAsOf(good.Time)
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				rehearse := prepare(w)
				admit(w, func(o client.Object) error {
					if o.GetNamespace() == "trial" && !w.West.Has(trial()) {
						return apierrors.NewNotFound(corev1.Resource("namespaces"), "trial")
					}
					return nil
				})
				test(t, w, rehearse)
			})
		})
	}
}

// admit lets a function reject the objects that are created in west, including those of a dry run.
func admit(w *drtest.World, check func(client.Object) error) {
	w.West.Admin = interceptor.NewClient(w.West.Admin, interceptor.Funcs{
		Create: func(ctx context.Context, to client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			if err := check(o); err != nil {
				return err
			}
			return to.Create(ctx, o, opts...)
		},
	})
}

// denyCreating keeps everybody from creating objects of a type in west.
func denyCreating[T client.Object](w *drtest.World) {
	admit(w, func(o client.Object) error {
		if _, isDenied := o.(T); isDenied {
			return errors.New("not allowed")
		}
		return nil
	})
}

// denyListing keeps everybody from getting lists of a type in west.
func denyListing[T client.ObjectList](w *drtest.World) {
	w.West.Admin = interceptor.NewClient(w.West.Admin, interceptor.Funcs{
		List: func(ctx context.Context, to client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if _, isDenied := list.(T); isDenied {
				return apierrors.NewForbidden(corev1.Resource("objects"), "", errors.New("not allowed"))
			}
			return to.List(ctx, list, opts...)
		},
	})
}

func TestRehearsalCreatesAnIsolatedNamespaceThatOutlastsIt(t *testing.T) {
	withBothCommands(t, func(t *testing.T, w *drtest.World, rehearse drtest.Action) {
		dry := w.Command()
		dry.DryRun = true
		require.Contains(t, dry.Must(rehearse), "would create the namespace trial in west")
		require.Contains(t, dry.Output(), "would create the NetworkPolicy trial/no-egress in west")
		require.False(t, w.West.Has(trial()))

		first := w.Command()
		first.Must(rehearse)
		require.Equal(t, []string{createNamespace, createPolicy}, first.Written[:2])
		require.Equal(t, ownLabels, drtest.Get(w.West, trial()).Labels)
		require.JSONEq(t, isolatingSpec, drtest.Encode(drtest.Get(w.West, noEgress()).Spec))

		declined := w.Command().Declining()
		require.Error(t, drtest.EndRehearsal(declined))
		require.NotContains(t, declined.Output(), deleteAdvice)
		require.Contains(t, w.Command().Must(drtest.EndRehearsal), deleteAdvice)
		require.True(t, w.West.Has(trial()) && w.West.Has(noEgress()))

		second := w.Command()
		second.Must(rehearse)
		require.NotContains(t, second.Written, createPolicy)
		require.True(t, w.West.Has(drtest.ClaimNamed("trial/a")))
	})
}

func TestRehearsalCompletesItsNamespaceAfterAKill(t *testing.T) {
	for _, write := range []string{createNamespace, createPolicy} {
		t.Run(write, func(t *testing.T) {
			withBothCommands(t, func(t *testing.T, w *drtest.World, rehearse drtest.Action) {
				w.KillAfter(write, rehearse)
				require.False(t, w.West.Has(drtest.ClaimNamed("trial/a")))
				require.Contains(t, w.Command().Must(drtest.EndRehearsal), deleteAdvice)
				w.Command().Must(rehearse)
				require.True(t, w.West.Has(noEgress()))
				require.True(t, w.West.Has(drtest.ClaimNamed("trial/a")))
			})
		})
	}
}

func TestRehearsalStopsEarlyIfItCannotHaveItsNamespace(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*drtest.World)
		want    string
		written []string
	}{
		"a volume fails its check": {
			func(w *drtest.World) { w.West.Remove(&corev1.Secret{Namespace: "rook-west", Name: "node-of-west"}) },
			"node-of-west", nil,
		},
		"the namespace is denied": {denyCreating[*corev1.Namespace], "can't be created: not allowed", nil},
		"the policy is denied": {
			denyCreating[*networkingv1.NetworkPolicy], "no-egress in west: not allowed", []string{createNamespace},
		},
		"the PVC is denied": {
			denyCreating[*corev1.PersistentVolumeClaim], "would not accept the PVC",
			[]string{createNamespace, createPolicy},
		},
		"the namespace is being deleted": {
			func(w *drtest.World) {
				w.West.Add(&corev1.Namespace{Name: "trial", Finalizers: []string{"example.com/slow"}})
				require.NoError(w.T, w.West.Admin.Delete(w.T.Context(), trial()))
			}, "is being deleted", nil,
		},
	} {
		t.Run(name, func(t *testing.T) {
			withBothCommands(t, func(t *testing.T, w *drtest.World, rehearse drtest.Action) {
				c.prepare(w)
				run := w.Command()
				require.ErrorContains(t, rehearse(run), c.want)
				require.Equal(t, c.written, run.Written)
			})
		})
	}
}

func TestRehearsalLeavesANamespaceAloneThatHasAppearedInTheMeantime(t *testing.T) {
	withBothCommands(t, func(t *testing.T, w *drtest.World, rehearse drtest.Action) {
		c := w.Command()
		c.Print = func(line string) {
			if line == "a: west: create the namespace trial" {
				w.West.Add(trial())
			}
		}
		require.ErrorContains(t, rehearse(c), "somebody else has created namespace trial")
		require.Empty(t, c.Written)
	})
}

func TestNamespaceThatIsNotIsolatedIsADoubt(t *testing.T) {
	const allowsMail = `{policyTypes: [Egress], egress: [{ports: [{port: 25}]}]}`
	for name, c := range map[string]struct {
		prepare func(*drtest.World)
		want    string
	}{
		"no policy": {func(w *drtest.World) { w.West.Add(trial()) }, "no NetworkPolicy restricts the egress"},
		"a way out": {
			func(w *drtest.World) { w.West.Add(trial()); addPolicy(w, "mail", allowsMail) }, "NetworkPolicy mail lets",
		},
		"a way out of our namespace": {
			func(w *drtest.World) {
				w.West.Add(&corev1.Namespace{Name: "trial", Labels: ownLabels})
				addPolicy(w, "no-egress", `{policyTypes: [Egress]}`)
				addPolicy(w, "mail", allowsMail)
			}, "NetworkPolicy mail lets",
		},
		"unknown policies": {
			func(w *drtest.World) {
				w.West.Add(trial())
				addPolicy(w, "own", `{policyTypes: [Egress]}`)
				denyListing[*networkingv1.NetworkPolicyList](w)
			}, "can't be listed: objects is forbidden: not allowed",
		},
		"unknown namespaces": {
			func(w *drtest.World) { w.West.Add(trial()); denyListing[*corev1.NamespaceList](w) },
			"no NetworkPolicy restricts the egress",
		},
	} {
		t.Run(name, func(t *testing.T) {
			withBothCommands(t, func(t *testing.T, w *drtest.World, rehearse drtest.Action) {
				c.prepare(w)
				refused := w.Command()
				err := refused.RequireDoubt(rehearse, volume.NotIsolatedDoubt, "a", "b")
				require.ErrorContains(t, err, c.want)
				require.ErrorContains(t, err, "giving --into a new name")
				require.Empty(t, refused.Written)

				accepted := w.Command().Accepting(volume.NotIsolatedDoubt)
				require.Contains(t, accepted.Must(rehearse), c.want)
				require.NotContains(t, accepted.Written, createPolicy)
				require.True(t, w.West.Has(drtest.ClaimNamed("trial/a")))
			})
		})
	}
}

func TestRehearsalHoldsNoLockWhileItAsksAboutItsNamespace(t *testing.T) {
	withBothCommands(t, func(t *testing.T, w *drtest.World, rehearse drtest.Action) {
		w.West.Add(trial())
		c, questions := w.Command(), 0
		c.Ask = func(string) (bool, error) {
			questions++
			require.False(t, w.West.Has(&corev1.ConfigMap{Namespace: "rook-west", Name: v1alpha1.VolumeLocksName}))
			return true, nil
		}
		c.Must(rehearse)
		require.Equal(t, 1, questions)
	})
}

func TestRehearsalDoesNotChangeAnIsolatedNamespaceOfTheUser(t *testing.T) {
	withBothCommands(t, func(t *testing.T, w *drtest.World, rehearse drtest.Action) {
		w.West.Add(trial())
		addPolicy(w, "own", `{policyTypes: [Egress], egress: [{to: [{podSelector: {}}]}]}`)
		require.NotContains(t, w.Command().Must(rehearse), "warning")
		require.False(t, w.West.Has(noEgress()))
		require.NotContains(t, w.Command().Must(drtest.EndRehearsal), deleteAdvice)
	})
}

// ownLabels don't have our prefix, which the policy rook-clusterset-namespace-settings would refuse.
var ownLabels = map[string]string{"app.kubernetes.io/managed-by": "rook-clusterset"}

func TestOurPolicyOfAnEarlierReleaseKeepsOtherPodsOutToo(t *testing.T) {
	withBothCommands(t, func(t *testing.T, w *drtest.World, rehearse drtest.Action) {
		old := noEgress()
		old.Labels = v1alpha1.ManagedLabels()
		old.Spec.PolicyTypes = []networkingv1.PolicyType{networkingv1.PolicyTypeEgress}
		w.West.Add(&corev1.Namespace{Name: "trial", Labels: ownLabels}, old)
		w.Command().Must(rehearse)
		require.JSONEq(t, isolatingSpec, drtest.Encode(drtest.Get(w.West, noEgress()).Spec))
	})
}

// describeShop sets the labels and annotations of the application's namespace in west.
func describeShop(w *drtest.World, inLabels, inAnnotations map[string]string) {
	shop := &corev1.Namespace{Name: "shop"}
	if !w.West.Has(shop) {
		w.West.Add(shop)
	}
	shop.Labels = labels.Merge(shop.Labels, inLabels)
	shop.Annotations = labels.Merge(shop.Annotations, inAnnotations)
	require.NoError(w.T, w.West.Admin.Update(w.T.Context(), shop))
}

// requireTeam lets west only admit namespaces with the label team, or only those without it.
func requireTeam(w *drtest.World, isRequired bool) {
	admit(w, func(o client.Object) error {
		if _, isNamespace := o.(*corev1.Namespace); isNamespace && (o.GetLabels()["team"] != "") != isRequired {
			return errors.New("mind the label team")
		}
		return nil
	})
}

func TestNewNamespaceGetsWhatAdmissionNeeds(t *testing.T) {
	withBothCommands(t, func(t *testing.T, w *drtest.World, rehearse drtest.Action) {
		wantLabels := map[string]string{"team": "sales", "pod-security.kubernetes.io/enforce": "baseline"}
		wantAnnotations := map[string]string{"example.com/cost-center": "7", "field.cattle.io/projectId": "c:p"}
		describeShop(w, wantLabels, wantAnnotations)
		inLabels, inAnnotations := drtest.ToolMarks("west")
		describeShop(w, inLabels, inAnnotations)
		describeShop(w, map[string]string{
			v1alpha1.ProtectLabel: "true", corev1.LabelMetadataName: "shop", v1alpha1.ManagedByLabel: "Helm",
			"shop.tree.hnc.x-k8s.io/depth": "0",
		}, map[string]string{
			v1alpha1.SnapshotIntervalAnnotation: "1m", corev1.LastAppliedConfigAnnotation: "{}",
			"openshift.io/sa.scc.uid-range": "1000/10", "meta.helm.sh/release-name": "shop",
			"kustomize.toolkit.fluxcd.io/prune": "disabled", "argocd.argoproj.io/sync-wave": "1",
		})
		requireTeam(w, true)
		w.Command().Must(rehearse)
		created := drtest.Get(w.West, trial())
		require.EqualValues(t, labels.Merge(wantLabels, ownLabels), created.Labels)
		require.Equal(t, wantAnnotations, created.Annotations)
	})
}

func TestNewNamespaceGoesWithoutLabelsThatAreReserved(t *testing.T) {
	withBothCommands(t, func(t *testing.T, w *drtest.World, rehearse drtest.Action) {
		describeShop(w, map[string]string{"team": "sales"}, nil)
		requireTeam(w, false)
		require.Contains(t, w.Command().Must(rehearse), "wouldn't admit them: mind the label team")
		require.Equal(t, ownLabels, drtest.Get(w.West, trial()).Labels)
	})
}

func TestWholeSiteAcceptsANamespaceThatWasPreparedAsAsked(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		data := withSite(w, "shop/a")
		requireTeam(w, true)
		require.ErrorContains(t, drtest.RehearseAll(w.Command()), "mind the label team. Have it created with what "+
			"that message asks for, and with the NetworkPolicy no-egress")
		w.West.Add(&corev1.Namespace{Name: "shop-rehearsal", Labels: map[string]string{"team": "sales"}})
		w.West.Apply(`{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy,
  metadata: {namespace: shop-rehearsal, name: no-egress}, spec: ` + isolatingSpec + `}`)
		w.Command().Must(drtest.RehearseAll)
		requireCloned(w, data, "shop/a")
	})
}
