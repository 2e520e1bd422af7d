package exporter

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

const (
	monB, monC, monD = "rook-ceph-mon-b", "rook-ceph-mon-c", "rook-ceph-mon-d"
	restoreSettle    = 5 * time.Second
)

// migrated has addresses in another order than the names. highestFirst has the names in the order of the addresses.
var (
	migrated     = map[string]string{monA: "242.0.0.7", monB: "242.0.0.6", monC: "242.0.0.9", osd0: "242.0.0.8"}
	highestFirst = []string{monC, osd0, monA, monB}
)

// withLostAddresses returns a loop in which all exports are deleted, and Globalnet has yet to release the addresses.
func withLostAddresses(t *testing.T) *loop {
	t.Helper()
	l := newLoop(t, enabledNamespace(), cephClusterObject(nil),
		usedUpTo("2", "a=242.0.0.7:6789,b=242.0.0.6:6789,c=242.0.0.9:6789"),
		monService(monA, "10.96.0.1"), monService(monB, "10.96.0.2"), monService(monC, "10.96.0.3"))
	for name, address := range migrated {
		l.create(deployment(name, address), newExport(serviceExport, rookDaemon(name)))
		l.answers[name] = address
		l.report(name, "True", "")
	}
	l.settle()
	for name := range migrated {
		require.NoError(t, l.client.Delete(t.Context(), l.exportObject(name)))
	}
	return l
}

// exportWrites lets time pass, and returns the writes of ServiceExports.
func (l *loop) exportWrites(passing time.Duration) []string {
	l.t.Helper()
	var all []string
	for _, step := range []time.Duration{0, passing} {
		l.clock = l.clock.Add(step)
		_, writes, _ := l.reconcile()
		all = append(all, writes...)
	}
	return slices.DeleteFunc(all, func(write string) bool { return !strings.Contains(write, "ServiceExport") })
}

func created(name string) []string { return []string{"create ServiceExport " + name} }

func deleted(name string) []string { return []string{"delete ServiceExport " + name} }

func (l *loop) answer(name, address string) {
	l.t.Helper()
	l.answers[name] = address
	l.report(name, "True", "")
}

func TestLostAddressesAreRequestedOneAtATime(t *testing.T) {
	l := withLostAddresses(t)
	for _, name := range highestFirst {
		require.Empty(t, l.exportWrites(restoreSettle-time.Second), "Globalnet has yet to release %s", name)
		delete(l.answers, name)
	}
	require.Empty(t, l.exportWrites(restoreSettle-time.Second), "more exports can be about to disappear")

	for _, name := range highestFirst {
		require.Equal(t, created(name), l.exportWrites(restoreSettle))
		l.restart()
		require.Empty(t, l.exportWrites(time.Minute), "%s has no address yet", name)
		l.answer(name, migrated[name])
	}
	require.Empty(t, l.exportWrites(time.Minute))
	for name, address := range migrated {
		require.Equal(t, addr(address), l.export(name).GlobalIP)
		require.Empty(t, l.export(name).Refused)
	}
}

func TestNothingIsRequestedWhileGlobalnetHasAnotherAddressForADeletedExport(t *testing.T) {
	l := withLostAddresses(t)
	l.answers = map[string]string{monB: migrated[monC]}
	require.Empty(t, l.exportWrites(time.Minute))
	clear(l.answers)
	require.Equal(t, created(monC), l.exportWrites(restoreSettle))
}

func TestNewDaemonsWaitWhileAMonLacksItsAddress(t *testing.T) {
	l := withLostAddresses(t)
	clear(l.answers)
	require.Equal(t, created(monC), l.exportWrites(restoreSettle))
	l.create(monService(monD, "10.96.0.4"))
	require.NoError(t, l.ensurer.EnsureExport(t.Context(), rookDaemon(monD), aCluster().cluster))
	require.Empty(t, l.exportWrites(time.Minute))
	require.False(t, l.export(monD).Exists)
	require.Equal(t, reason.ExportPostponed, l.export(monD).Refused)

	for i, name := range highestFirst {
		l.answer(name, migrated[name])
		require.Equal(t, created(append(highestFirst, monD)[i+1]), l.exportWrites(restoreSettle))
	}
}

func TestAddressOfAnotherDaemon(t *testing.T) {
	for name, c := range map[string]struct {
		address string
		want    []string
	}{
		"an unrelated address is kept":      {"242.0.0.10", created(osd0)},
		"the address of an OSD is kept":     {migrated[osd0], created(osd0)},
		"the address of a mon is withdrawn": {migrated[monA], deleted(monC)},
	} {
		t.Run(name, func(t *testing.T) {
			l := withLostAddresses(t)
			clear(l.answers)
			require.Equal(t, created(monC), l.exportWrites(restoreSettle))
			l.answer(monC, c.address)
			require.Equal(t, c.want, l.exportWrites(time.Minute))
		})
	}
}

func TestExportingStaysStoppedUntilTheConflictEnds(t *testing.T) {
	for name, c := range map[string]struct {
		end  func(*loop)
		want []string
	}{
		"an admin restores the addresses": {
			func(l *loop) { maps.Copy(l.answers, migrated) },
			slices.Concat(created(monA), created(monB), created(monC), created(osd0)),
		},
		"the other mon leaves the address": {
			func(l *loop) {
				require.NoError(l.t, l.client.Update(l.t.Context(), deployment(monA, "10.96.0.1")))
				require.NoError(l.t, l.client.Update(l.t.Context(), usedUpTo("2", "a=10.96.0.1:6789")))
			},
			created(monC),
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := withLostAddresses(t)
			clear(l.answers)
			l.exportWrites(restoreSettle)
			l.answer(monC, migrated[monA])
			require.Equal(t, deleted(monC), l.exportWrites(0))
			require.Empty(t, l.exportWrites(time.Minute), "before Globalnet has released the address")
			clear(l.answers)
			l.restart()
			require.Empty(t, l.exportWrites(time.Minute), "with a new leader")
			require.Equal(t, `has no ServiceExport, because Globalnet would give it the address of a mon `+
				`(mon "a" in namespace rook-ceph advertises 242.0.0.7)`,
				l.export(monC).NotReadyReason(rookDaemon(monC)).String())
			for name, address := range migrated {
				require.Equal(t, addr(address), l.export(name).FormerIP, "its fallback Service needs this")
			}

			c.end(l)
			require.ElementsMatch(t, c.want, l.exportWrites(restoreSettle))
		})
	}
}

func TestMonsThatGlobalnetHasSwappedGetTheirAddressesBack(t *testing.T) {
	l := withExportsAgain(t)
	// Without records, nothing shows that these exports had addresses before.
	for name := range migrated {
		require.NoError(t, l.store.SetRecord(t.Context(), rookDaemon(name), inventory.Record{}))
	}
	l.answers[monA], l.answers[monC] = migrated[monC], migrated[monA]
	require.ElementsMatch(t, slices.Concat(deleted(monA), deleted(monC)), l.exportWrites(0))
	delete(l.answers, monA)
	delete(l.answers, monC)
	require.Equal(t, created(monC), l.exportWrites(restoreSettle))
	l.answer(monC, migrated[monC])
	require.Equal(t, created(monA), l.exportWrites(restoreSettle))
}

func TestEachExportGivesUpTheAddressOfAMon(t *testing.T) {
	for name, change := range map[string]func(*loop){
		"its daemon has rolled back": func(l *loop) {
			l.relabel(map[string]string{v1alpha1.EnabledLabel: "true", v1alpha1.RollbackLabel: "true"})
			require.NoError(l.t, l.client.Update(l.t.Context(), deployment(monC, "10.96.0.3")))
			require.NoError(l.t, l.client.Update(l.t.Context(), usedUpTo("2", "a=242.0.0.7:6789,c=10.96.0.3:6789")))
		},
		"the CephCluster is deleted": func(l *loop) {
			require.NoError(l.t, l.client.Delete(l.t.Context(), cephClusterObject(nil)))
		},
		"Rook has yet to create the Deployment of the mon again": func(l *loop) {
			require.NoError(l.t, l.client.Delete(l.t.Context(), deployment(monA, "")))
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := withExportsAgain(t)
			change(l)
			require.Empty(t, l.exportWrites(0))
			l.answers[monA], l.answers[monC] = "242.0.0.20", migrated[monA]
			require.Equal(t, deleted(monC), l.exportWrites(0))
		})
	}
}

// withExportsAgain returns a loop in which all daemons have their exports and their addresses.
func withExportsAgain(t *testing.T) *loop {
	t.Helper()
	l := withLostAddresses(t)
	for name := range migrated {
		l.withExports(name)
		l.report(name, "True", "")
	}
	return l
}

func TestExportWithTheAddressOfAMonIsKept(t *testing.T) {
	for name, change := range map[string]func(*loop){
		"its own daemon advertises the address too": func(l *loop) {
			require.NoError(l.t, l.client.Update(l.t.Context(), deployment(monC, migrated[monA])))
		},
		"somebody else has created it": func(l *loop) {
			export := l.exportObject(monC)
			export.SetLabels(nil)
			require.NoError(l.t, l.client.Update(l.t.Context(), export))
		},
		"only the cache still has the mon at the address": func(l *loop) {
			cache := withOldDeployment{l.client, deployment(monA, migrated[monA])}
			l.readFrom(oldList{cache, usedUpTo("2", "a=242.0.0.7:6789,b=242.0.0.6:6789,c=242.0.0.9:6789")})
			require.NoError(l.t, l.client.Update(l.t.Context(), deployment(monA, "242.0.0.20")))
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := withExportsAgain(t)
			change(l)
			l.answers[monA], l.answers[monC] = "242.0.0.20", migrated[monA]
			require.Empty(t, l.exportWrites(time.Minute))

			require.NoError(t, l.client.Delete(t.Context(), l.exportObject(monB)))
			delete(l.answers, monB)
			require.Equal(t, created(monB), l.exportWrites(restoreSettle), "other daemons don't wait for it")
		})
	}
}

// withOldDeployment is a cache that has missed the changes of one Deployment.
type withOldDeployment struct {
	client.Reader
	old *appsv1.Deployment
}

func (r withOldDeployment) Get(
	ctx context.Context, key client.ObjectKey, o client.Object, _ ...client.GetOption,
) error {
	if found, isDeployment := o.(*appsv1.Deployment); isDeployment && key.Name == r.old.Name {
		r.old.DeepCopyInto(found)
		return nil
	}
	return r.Reader.Get(ctx, key, o)
}

func TestDeniedWithdrawalIsReportedAndStopsTheNextExport(t *testing.T) {
	l := withLostAddresses(t)
	clear(l.answers)
	require.Equal(t, created(monC), l.exportWrites(restoreSettle))
	l.deny = func(write string) error {
		if write == deleted(monC)[0] {
			return apierrors.NewForbidden(schema.GroupResource{}, monC, errors.New("protected"))
		}
		return nil
	}
	l.answer(monC, migrated[monA])
	_, _, events := l.reconcile()
	require.Contains(t, strings.Join(events, "\n"), "WriteDenied")
	require.Empty(t, l.exportWrites(time.Minute))
	require.NotEqual(t, addr(migrated[monA]), l.export(monC).GlobalIP, "a move would take the mon there")

	l.deny = nil
	require.Equal(t, deleted(monC), l.exportWrites(time.Minute))
}
